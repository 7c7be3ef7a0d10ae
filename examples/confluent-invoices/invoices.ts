import { flow, type Scenario, scenario } from 'ordeal';

export const invoices = (name: string, env: Record<string, string> = {}): Scenario =>
  scenario({
    name,
    description: 'A service on Confluent’s client writes an invoice for every order.',
    topics: [{ name: 'orders' }, { name: 'invoices' }],
    machines: { invoices: { entry: new URL('./main.mjs', import.meta.url), env } },
    load: [{ topic: 'orders', perSecond: 5, record: (n) => ({ value: { id: `o${n}` } }) }],
    expect: [flow({ from: 'orders', to: 'invoices', id: (record) => JSON.parse(record.value).id })],
  });

export default invoices('invoices');
