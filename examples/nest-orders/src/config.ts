import { type KafkaConfig, logLevel } from 'kafkajs';
import { pino } from 'pino';

export const log = pino();

export const usesOutbox = process.env.PUBLISH === 'outbox';

export const kafkaConfig = {
  clientId: 'payments',
  brokers: (process.env.KAFKA_BROKERS ?? 'localhost:9092').split(','),
  ssl: true,
  sasl: { mechanism: 'scram-sha-512', username: 'payments', password: process.env.KAFKA_PASSWORD! },
  requestTimeout: 10_000,
  logLevel: logLevel.WARN,
} satisfies KafkaConfig;
