import { Column, Entity, PrimaryColumn, PrimaryGeneratedColumn } from 'typeorm';

@Entity('accounts')
export class Account {
  @PrimaryColumn() id!: string;
  @Column() balance!: number;
}

@Entity('payments')
export class Payment {
  @PrimaryColumn() id!: string;
  @Column() account!: string;
  @Column() amount!: number;
}

@Entity('outbox')
export class OutboxEntry {
  @PrimaryGeneratedColumn() sequence!: number;
  @Column() key!: string;
  @Column() value!: string;
}
