/** The contents of `payments`, read from the beginning and kept up to date. */
import { randomUUID } from 'node:crypto';

export async function openLedger(kafka) {
  const paid = new Set();
  const spent = new Map();
  const ends = new Map();
  const waiting = new Set();

  const reader = kafka.consumer({ groupId: `ledger-${randomUUID()}`, maxWaitTimeInMs: 500 });
  await reader.connect();
  await reader.subscribe({ topics: ['payments'], fromBeginning: true });
  await reader.run({
    eachMessage: async ({ partition, message }) => {
      const offset = Number(message.offset);
      if (offset < (ends.get(partition) ?? 0)) return; // it was read before the reader joined anew
      ends.set(partition, offset + 1);
      const payment = JSON.parse(message.value);
      if ('id' in payment) {
        paid.add(payment.id);
        spent.set(payment.customer, payment.spent);
      }
      for (const look of waiting) look();
    },
  });

  return {
    isPaid: ({ id }) => paid.has(id),
    spentBy: (customer) => spent.get(customer) ?? 0,
    /** Resolves when everything up to this offset has been read. */
    hasRead: (partition, offset) =>
      new Promise((resolve) => {
        const look = () => {
          if ((ends.get(partition) ?? 0) <= offset) return;
          waiting.delete(look);
          resolve();
        };
        waiting.add(look);
        look();
      }),
  };
}
