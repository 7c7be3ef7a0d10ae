import { flow, type Scenario, scenario } from 'ordeal';

export const shipping = (name: string, env: Record<string, string> = {}): Scenario =>
  scenario({
    name,
    description: 'A Deno service ships every paid order.',
    topics: [{ name: 'payments' }, { name: 'shipments' }],
    machines: { shipping: { entry: new URL('./src/main.ts', import.meta.url), env } },
    load: [
      {
        topic: 'payments',
        perSecond: 5,
        record: (n) => ({ key: `a${n % 8}`, value: { id: `o${n}` } }),
      },
    ],
    expect: [
      flow({ from: 'payments', to: 'shipments', id: (record) => JSON.parse(record.value).id }),
    ],
  });

export default shipping('shipping');
