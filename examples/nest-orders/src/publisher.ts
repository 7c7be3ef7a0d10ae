import { setTimeout as sleep } from 'node:timers/promises';
import { Injectable, type OnApplicationShutdown, type OnModuleInit } from '@nestjs/common';
import { Kafka, Partitioners } from 'kafkajs';
import { DataSource } from 'typeorm';
import { kafkaConfig, log, usesOutbox } from './config';
import { OutboxEntry } from './entities';

@Injectable()
export class Publisher implements OnModuleInit, OnApplicationShutdown {
  readonly producer = new Kafka(kafkaConfig).producer({
    createPartitioner: Partitioners.DefaultPartitioner,
  });
  private isRunning = usesOutbox;

  constructor(private readonly database: DataSource) {}

  async onModuleInit(): Promise<void> {
    await this.producer.connect();
    void this.relay();
  }

  async onApplicationShutdown(): Promise<void> {
    this.isRunning = false;
    await this.producer.disconnect();
  }

  /** An entry is deleted only after Kafka has it, so it is published at least once. */
  private async relay(): Promise<void> {
    const outbox = this.database.getRepository(OutboxEntry);
    for (; this.isRunning; await sleep(500)) {
      try {
        const messages = await outbox.find({ order: { sequence: 'ASC' }, take: 100 });
        if (messages.length === 0) continue;
        // One at a time: kafkajs can drop a part of a batch when a partition changes its leader.
        for (const one of messages)
          await this.producer.send({ topic: 'payments', messages: [one] });
        await outbox.delete(messages.map(({ sequence }) => sequence));
      } catch (error) {
        log.warn(`the outbox was not published: ${error}`);
      }
    }
  }
}
