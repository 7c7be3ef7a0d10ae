import { flow, scenario } from 'ordeal';

export default scenario({
  name: 'nest-billing',
  description: 'A NestJS service pays every order at least once.',
  topics: [{ name: 'orders' }, { name: 'payments' }],
  machines: { billing: { entry: new URL('./src/main.ts', import.meta.url), count: 2 } },
  load: [
    {
      topic: 'orders',
      perSecond: 5,
      record: (n) => {
        const order = { id: `o${n}`, account: `a${n % 8}`, amount: 10 + (n % 90) };
        return { key: order.account, value: JSON.stringify(order) };
      },
    },
  ],
  expect: [
    flow({
      from: 'orders',
      to: 'payments',
      id: (record) => JSON.parse(record.value).id,
      delivery: 'at-least-once',
    }),
  ],
});
