import { type FlowRecord, flow, type ScenarioInput } from 'ordeal';

export const id = (record: FlowRecord): string => JSON.parse(record.value).id;

export const BUG = process.env.BUG ?? '0';

/** What the examples share. */
export const billing = {
  description: 'Every order is paid.',
  topics: [{ name: 'orders' }, { name: 'payments' }],
  load: [
    {
      topic: 'orders',
      perSecond: 5,
      record: (n) => ({ key: `a${n % 8}`, value: { id: `order-${n}` } }),
    },
  ],
  expect: [flow({ from: 'orders', to: 'payments', id })],
  phases: { chaosMs: 30_000, calmMs: 2_000 },
} satisfies Partial<ScenarioInput>;
