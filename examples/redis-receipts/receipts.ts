import { flow, type Scenario, scenario } from 'ordeal';
import { redis } from 'ordeal/redis';

export const receipts = (name: string, env: Record<string, string> = {}): Scenario =>
  scenario({
    name,
    description: 'A service sends a receipt for every order, and skips repeats with Redis.',
    topics: [{ name: 'orders' }, { name: 'receipts' }],
    machines: { cache: redis(), receipts: { entry: new URL('./main.mjs', import.meta.url), env } },
    load: [{ topic: 'orders', perSecond: 5, record: (n) => ({ value: { id: `o${n}` } }) }],
    expect: [flow({ from: 'orders', to: 'receipts', id: (record) => JSON.parse(record.value).id })],
  });

export default receipts('receipts');
