// Stores a payment for every order, with the module that STORE names.
import { Kafka, logLevel } from 'kafkajs';

const { pay } = await import(`./${process.env.STORE}.mjs`);
const kafka = new Kafka({ brokers: process.env.BROKERS.split(','), logLevel: logLevel.ERROR });
const consumer = kafka.consumer({
  groupId: 'payments',
  sessionTimeout: 10_000,
  rebalanceTimeout: 12_000,
});
consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || process.exit(1));
process.once('SIGTERM', () => consumer.disconnect().finally(() => process.exit(0)));
await consumer.subscribe({ topic: 'orders', fromBeginning: true });
await consumer.run({ eachMessage: ({ message }) => pay(JSON.parse(message.value)) });
