import { Topic } from '@app/kafka/config';
import { Publisher } from '@app/kafka/publisher';
import { Injectable } from '@nestjs/common';
import { Order } from './order';

@Injectable()
export class BillingService {
  constructor(private readonly publisher: Publisher) {}

  async charge({ id, account, amount }: Order): Promise<void> {
    await this.publisher.publish(Topic.Payments, account, { id, amount });
  }
}
