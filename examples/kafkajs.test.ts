import { Kafka, logLevel } from 'kafkajs';
import { cluster } from 'ordeal/cluster';
import { expect, it } from 'vitest';

it('an order sent while the leader is down is not lost', async () => {
  await using kafka = await cluster({ topics: ['orders'] });
  const shop = new Kafka({
    clientId: 'shop',
    brokers: [...kafka.brokers],
    retry: { retries: 20 },
    logLevel: logLevel.NOTHING,
  });
  const producer = shop.producer();
  await producer.connect();

  await kafka.inject({ kind: 'crash', target: 'leader of orders-0', durationMs: 2_000 });
  await producer.send({ topic: 'orders', messages: [{ value: 'a book' }] });
  await producer.disconnect();

  const billing = shop.consumer({ groupId: 'billing', maxWaitTimeInMs: 100 });
  await billing.connect();
  await billing.subscribe({ topic: 'orders', fromBeginning: true });
  const billed = await new Promise((resolve) => {
    billing.run({ eachMessage: async ({ message }) => resolve(String(message.value)) });
  });
  expect(billed).toBe('a book');
  await billing.disconnect();
});
