import { flow, scenario } from 'ordeal';

export default scenario({
  name: 'orders',
  description: 'Every order is paid, in the order of its account.',
  topics: [{ name: 'orders' }, { name: 'payments' }],
  machines: { billing: { entry: new URL('../service/billing.ts', import.meta.url), count: 2 } },
  load: [
    {
      topic: 'orders',
      perSecond: 10,
      record: (n) => ({ key: `a${n % 8}`, value: JSON.stringify({ id: `o${n}` }) }),
    },
  ],
  expect: [
    flow({
      from: 'orders',
      to: 'payments',
      id: (record) => JSON.parse(record.value).id,
      delivery: 'at-least-once',
      order: 'per-key',
    }),
  ],
  // Seeds with random crashes, pauses and partitions inject them for this long.
  phases: { chaosMs: 30_000 },
  // A trial is inconclusive if it leaves something unchecked (ordeal docs warnings).
});
