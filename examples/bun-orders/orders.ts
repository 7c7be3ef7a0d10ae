import { flow, type Scenario, scenario } from 'ordeal';

const cwd = new URL('.', import.meta.url);

export const orders = (name: string, env: Record<string, string> = {}): Scenario =>
  scenario({
    name,
    description: 'Every cart becomes an order, through a Bun HTTP service.',
    topics: [{ name: 'carts' }, { name: 'orders' }],
    machines: {
      checkout: { entry: new URL('src/checkout.ts', cwd), cwd },
      orders: { entry: new URL('src/main.ts', cwd), cwd, env },
    },
    load: [
      {
        topic: 'carts',
        perSecond: 3,
        record: (n) => ({ key: `a${n % 8}`, value: { id: `o${n}` } }),
      },
    ],
    expect: [flow({ from: 'carts', to: 'orders', id: (record) => JSON.parse(record.value).id })],
  });

export default orders('orders');
