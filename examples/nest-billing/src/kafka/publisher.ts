import { Injectable, type OnApplicationShutdown, type OnModuleInit } from '@nestjs/common';
import { Kafka, Partitioners } from 'kafkajs';
import { kafkaConfig, type Topic } from './config';

@Injectable()
export class Publisher implements OnModuleInit, OnApplicationShutdown {
  private readonly producer = new Kafka(kafkaConfig).producer({
    createPartitioner: Partitioners.DefaultPartitioner,
  });

  async onModuleInit(): Promise<void> {
    await this.producer.connect();
  }

  /** Resolves when every in-sync replica has the record. */
  async publish(topic: Topic, key: string, value: object): Promise<void> {
    const messages = [{ key, value: JSON.stringify(value) }];
    await this.producer.send({ topic, messages, acks: -1 });
  }

  async onApplicationShutdown(): Promise<void> {
    await this.producer.disconnect();
  }
}
