import { Kafka, logLevel } from 'kafkajs';

const kafka = new Kafka({
  brokers: process.env.KAFKA_BROKERS.split(','),
  logLevel: logLevel.ERROR,
});
const consumer = kafka.consumer({ groupId: 'archive', sessionTimeout: 10_000 });

await consumer.subscribe({ topic: 'orders', fromBeginning: true });
await consumer.run({
  async eachMessage({ message: { value } }) {
    const url = `http://s3:8333/orders/${JSON.parse(value).id}`;
    const response = await fetch(url, {
      method: 'PUT',
      body: value,
      signal: AbortSignal.timeout(5_000),
    });
    // fetch does not throw for a status such as 503.
    if (!response.ok && process.env.BUG !== '1') throw new Error(`status ${response.status}`);
  },
});
