/** Workers that book each order once in PostgreSQL. `inbox` and `outbox` are correct. */
import type { Order } from '../payments.ts';
import { db, transaction } from './database.ts';
import { poll, recordOf, untilDone, type Workers } from './worker.ts';

const claim = 'insert into inbox values ($1) on conflict do nothing';
const book = 'insert into payments (id) values ($1)';

const bookWithOutbox = ({ id, account }: Order): Promise<void> =>
  transaction(async (client) => {
    if ((await client.query(claim, [id])).rowCount === 0) return;
    await client.query(book, [id]);
    await client.query('insert into outbox values ($1, $2)', [id, account]);
  });

export const workers: Workers = {
  inbox: {
    handle: ({ id }) =>
      transaction(async (client) => {
        if ((await client.query(claim, [id])).rowCount === 0) return;
        await client.query(book, [id]);
      }),
  },

  outbox: {
    handle: bookWithOutbox,
    start: (producer) =>
      poll(async () => {
        for (const order of (await db.query<Order>('select * from outbox')).rows) {
          await producer.send(recordOf(order));
          await db.query('delete from outbox where id = $1', [order.id]);
        }
      }),
  },

  'split-inbox': {
    async handle({ id }) {
      if ((await db.query(claim, [id])).rowCount === 0) return; // bug: split-inbox
      await db.query(book, [id]);
    },
  },

  'retried-insert': {
    async handle({ id }) {
      if ((await db.query('select from payments where id = $1', [id])).rowCount !== 0) return;
      await untilDone(() => db.query(book, [id])); // bug: retried-insert
    },
  },

  'eager-relay': {
    handle: bookWithOutbox,
    start: (producer) =>
      poll(async () => {
        for (const order of (await db.query<Order>('select * from outbox')).rows) {
          await db.query('delete from outbox where id = $1', [order.id]); // bug: eager-relay
          await untilDone(() => producer.send(recordOf(order)));
        }
      }),
  },

  'fast-commit': {
    handle: ({ id }) =>
      transaction(async (client) => {
        await client.query('set local synchronous_commit = off'); // bug: fast-commit
        if ((await client.query(claim, [id])).rowCount === 0) return;
        await client.query(book, [id]);
      }),
  },
};
