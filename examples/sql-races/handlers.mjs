/** Each handler stores an order once. `BUG=1` switches its bug on. */
import { pool, transaction } from './database.mjs';

const hasBug = process.env.BUG === '1';

const once = ({ id, account }, isolation, work) =>
  transaction(isolation, async (db) => {
    const claim = 'insert into orders values ($1, $2) on conflict do nothing';
    if ((await db.query(claim, [id, account])).rowCount > 0) await work(db);
  });

export const handlers = {
  'lost-update': (order) =>
    once(order, 'read committed', async (db) => {
      const read = `select balance from accounts where id = $1 ${hasBug ? '' : 'for update'}`;
      const balance = (await db.query(read, [order.account])).rows[0].balance + 1;
      await db.query('update accounts set balance = $2 where id = $1', [order.account, balance]);
    }),

  'write-skew': (order) =>
    once(order, hasBug ? 'repeatable read' : 'serializable', async (db) => {
      const taken = await db.query('select id from bookings where slot = $1', [order.slot]);
      if (taken.rowCount > 0) return;
      await db.query('insert into bookings values ($1, $2)', [order.slot, order.id]);
    }),

  'swallowed-conflict': (order) =>
    once(order, 'repeatable read', async (db) => {
      await db.query('update accounts set balance = balance + 1 where id = $1', [order.account]);
    }).catch((error) => {
      // A conflict does not mean that another instance has stored this order.
      if (!hasBug || !['40001', '40P01'].includes(error.code)) throw error;
    }),

  'outbox-gap': (order) =>
    once(order, 'read committed', (db) =>
      db.query('insert into outbox (id) values ($1)', [order.id]),
    ),
};

let lastSent = 0;

/** Sends the rows of the outbox. A position is taken at the insert, and not at the commit. */
export async function relay(send) {
  const unsent = 'select position, id from outbox where position > $1 order by position';
  for (const { position, id } of (await pool.query(unsent, [hasBug ? lastSent : 0])).rows) {
    await send(id);
    await pool.query('delete from outbox where position = $1', [position]);
    lastSent = position;
  }
}
