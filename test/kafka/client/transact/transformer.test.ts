import { expect, it } from 'vitest';
import {
  Transformer,
  type TransformerOptions,
} from '../../../../src/kafka/client/transact/transformer.ts';

const at = (partition: number, offset: number) => ({ topic: 'orders', partition, offset });

it('after a transaction that failed it reads again what it still owns, from what is committed', async () => {
  const polls = [[at(0, 7), at(0, 8), at(1, 3), at(2, 5)], []];
  const sought: string[] = [];
  const consumer = {
    poll: () => polls.shift(),
    assignment: () => [at(0, 0), at(1, 0)],
    committed: async () => [{ ...at(1, 2), leaderEpoch: 0 }],
    seek: (topic: string, partition: number, offset: number) =>
      sought.push(`${topic}-${partition} at ${offset}`),
  };
  const producer = {
    isReady: true,
    initTransactions: async () => {},
    beginTransaction() {},
    sendOffsets: () => Promise.reject(new Error('refused')),
  };
  const options = { consumer, groupId: 'g', newProducer: () => producer, transform: () => [] };
  const transformer = new Transformer(options as unknown as TransformerOptions);
  await expect(transformer.step()).rejects.toThrow('refused');
  expect(await transformer.step()).toBe(0);
  expect(sought.sort()).toEqual(['orders-0 at 7', 'orders-1 at 2']);
});
