import { type FlowRecord, join, type LoadContext, scenario } from 'ordeal';
import { cluster, faults, field, topics } from './streams/shared.ts';

const ids = (...sides: (FlowRecord | null)[]): unknown =>
  sides.map((one) => one && field('id')(one));
const exact = { value: ids, delivery: 'exactly-once' } as const;

export default scenario({
  name: 'stream-joins',
  description:
    'Two instances run a stream-stream, a stream-table and a table-table join. No result is lost ' +
    'or repeated while instances and brokers crash, pause, restart and lose power.',
  cluster,
  brokerChecks: true,
  machines: { app: { entry: new URL('./streams/joins.mjs', import.meta.url), count: 2 } },
  topics: [
    ...topics(3, 'orders', 'payments', 'customers', 'addresses'),
    ...topics(1, 'paid', 'enriched', 'profiles'),
  ],
  load: Object.entries({ orders: 4, payments: 4, customers: 1, addresses: 1 }).map(
    ([topic, perSecond]) => ({
      topic,
      perSecond,
      keys: { count: 8 },
      record: (n: number, { nowMs }: LoadContext) => ({
        value: { id: `${topic[0]}${n}`, at: Math.floor(nowMs) },
      }),
    }),
  ),
  expect: [
    join({
      ...exact,
      left: { stream: 'orders', time: field('at') },
      right: { stream: 'payments', time: field('at') },
      type: 'outer',
      window: { withinMs: 1_000, graceMs: 15_000 },
      to: 'paid',
    }),
    join({
      ...exact,
      left: { stream: 'orders' },
      right: { table: 'customers' },
      type: 'left',
      to: 'enriched',
    }),
    join({ ...exact, left: { table: 'customers' }, right: { table: 'addresses' }, to: 'profiles' }),
  ],
  phases: { chaosMs: 30_000 },
  faults,
  // The trigger of the scripted restart does not fire in every seed.
  acceptGaps: ['fault-without-effect'],
});
