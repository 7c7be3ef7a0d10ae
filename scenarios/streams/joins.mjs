/** Joins orders with payments and customers, and customers with addresses. */
import { JoinWindows, StreamsBuilder } from 'ordeal/streams';
import { run } from './run.mjs';

const builder = new StreamsBuilder();
const timed = { timestamp: (value) => value.at };
const ids = (left, right) => [left?.id ?? null, right?.id ?? null];
const orders = builder.stream('orders', timed);
const customers = builder.table('customers', timed);
orders
  .outerJoin(
    builder.stream('payments', timed),
    ids,
    JoinWindows.ofTimeDifferenceAndGrace(1_000, 15_000),
  )
  .to('paid');
orders.leftJoin(customers, ids).to('enriched');
customers.join(builder.table('addresses', timed), ids).toStream().to('profiles');
await run('joins', builder);
