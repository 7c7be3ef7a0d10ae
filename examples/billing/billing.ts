import { type Flow, flow, type Scenario, scenario } from 'ordeal';

interface Options {
  readonly delivery?: Flow['delivery'];
  readonly instances?: number;
}

/** The scenario for one entry of `src/variants.ts`. Every 100th order is a gift, with no price. */
export function billing(variant: string, options: Options = {}): Scenario {
  const { delivery = 'at-least-once', instances = 2 } = options;
  const entry = new URL('./src/main.ts', import.meta.url);
  return scenario({
    name: variant === 'correct' ? 'billing' : variant,
    description: 'Every order is paid, in the order of its account.',
    topics: [{ name: 'orders' }, { name: 'payments' }],
    machines: { billing: { entry, count: instances, env: { VARIANT: variant } } },
    load: [
      {
        topic: 'orders',
        perSecond: 10,
        record(n) {
          const order = { id: `o${n}`, account: `a${n % 8}` };
          const value = n % 100 === 99 ? order : { ...order, price: { cents: 500 } };
          return { key: order.account, value: JSON.stringify(value) };
        },
      },
    ],
    expect: [
      flow({
        from: 'orders',
        to: 'payments',
        id: (record) => JSON.parse(record.value).id,
        delivery,
        order: 'per-key',
      }),
    ],
  });
}

export default billing('correct');
