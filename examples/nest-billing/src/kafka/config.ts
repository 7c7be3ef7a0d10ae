import type { KafkaConfig } from 'kafkajs';

export enum Topic {
  Orders = 'orders',
  Payments = 'payments',
}

export const kafkaConfig = {
  clientId: 'billing',
  brokers: (process.env.BROKERS ?? 'localhost:9092').split(','),
} satisfies KafkaConfig;
