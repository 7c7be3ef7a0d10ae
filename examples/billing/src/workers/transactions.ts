/** Workers that use Kafka transactions. After an error they exit, and the next process aborts. */
import type { Transaction } from 'kafkajs';
import { exit, recordOf, type Worker, type Workers } from './worker.ts';

const transactional = (handle: Worker['handle']): Worker => ({
  producer: { transactionalId: 'billing', idempotent: true, maxInFlightRequests: 1 },
  autoCommit: false,
  handle: (order, context) => handle(order, context).catch(exit),
});

let open: Transaction | null = null;

export const workers: Workers = {
  'separate-offsets': transactional(async (order, context) => {
    const { producer, consumer, topic, partition, message } = context;
    const offset = String(Number(message.offset) + 1);
    const transaction = await producer.transaction();
    await transaction.send(recordOf(order));
    await transaction.commit();
    await consumer.commitOffsets([{ topic, partition, offset }]); // bug: separate-offsets
  }),

  'shutdown-flush': {
    ...transactional(async (order, { producer, topic, partition, message }) => {
      const partitions = [{ partition, offset: String(Number(message.offset) + 1) }];
      open = await producer.transaction();
      await open.send(recordOf(order));
      await open.sendOffsets({ consumerGroupId: 'billing', topics: [{ topic, partitions }] });
      await open.commit();
      open = null;
    }),
    async beforeExit() {
      await open?.commit(); // bug: shutdown-flush
    },
  },
};
