/** Reads orders and writes a payment for each. It has one bug, and knows nothing of Ordeal. */
import { Kafka, logLevel, Partitioners } from 'kafkajs';

const kafka = new Kafka({
  clientId: 'billing',
  brokers: (process.env.KAFKA_BROKERS ?? 'localhost:9092').split(','),
  requestTimeout: 10_000,
  logLevel: logLevel.NOTHING,
});
const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
const consumer = kafka.consumer({
  groupId: 'billing',
  sessionTimeout: 6_000,
  rebalanceTimeout: 8_000,
  heartbeatInterval: 1_000,
});

async function main(): Promise<void> {
  await Promise.all([producer.connect(), consumer.connect()]);
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
  await consumer.run({
    autoCommit: false,
    async eachMessage({ topic, partition, message }) {
      const { key, value } = message;
      const offset = String(Number(message.offset) + 1);
      await consumer.commitOffsets([{ topic, partition, offset }]);
      await producer.send({ topic: 'payments', messages: [{ key, value }] });
    },
  });
}

// After some errors kafkajs stops the consumer for good. Exit, so that the service is restarted.
consumer.on(consumer.events.CRASH, ({ payload }) => {
  if (!payload.restart) process.exit(1);
});

process.on('SIGTERM', async () => {
  await consumer.disconnect();
  await producer.disconnect();
  process.exit(0);
});

main();
