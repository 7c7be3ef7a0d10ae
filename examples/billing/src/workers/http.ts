/** Workers that charge each order at a bank, which ignores a repeated idempotency key. */
import type { Order } from '../payments.ts';
import { recordOf, type Workers } from './worker.ts';

/** Returns whether the bank accepted the charge. Throws if there is no response. */
async function charge(order: Order): Promise<boolean> {
  const response = await fetch('http://bank/charges', {
    method: 'POST',
    headers: { 'content-type': 'application/json', 'idempotency-key': order.id },
    body: JSON.stringify(order),
    signal: AbortSignal.timeout(2_000),
  });
  await response.text();
  return response.ok;
}

export const workers: Workers = {
  'bank-retry': {
    async handle(order) {
      if (await charge(order).catch(() => false)) return;
      await charge(order); // bug: bank-retry
    },
  },

  'dead-letter': {
    async handle(order, { producer }) {
      if (await charge(order).catch(() => false)) return;
      await producer.send(recordOf(order, 'unpaid')).catch(console.error); // bug: dead-letter
    },
  },
};
