import { type FlowEnd, flow, type Scenario, scenario } from 'ordeal';
import { type DependencyMachine, mongodb } from 'ordeal/mongodb';
import { mysql } from 'ordeal/mysql';

const stores: Record<string, () => [DependencyMachine, FlowEnd]> = {
  mongodb: () => [
    mongodb(),
    { collection: 'payments', id: ({ value }) => JSON.parse(value).order },
  ],
  mysql: () => [
    mysql({ init: 'create table payments (id varchar(20) primary key, cents int)' }),
    { sql: 'select id from payments' },
  ],
};

export function payments(store: 'mongodb' | 'mysql', hasBug: boolean): Scenario {
  const [db, to] = stores[store]!();
  const env = { STORE: `${store}-store`, BUG: hasBug ? '1' : '' };
  return scenario({
    name: `${store}-${hasBug ? 'bug' : 'payments'}`,
    description: 'A service stores one payment for every order.',
    phases: { chaosMs: 30_000 },
    topics: [{ name: 'orders' }],
    machines: { db, billing: { entry: new URL('./main.mjs', import.meta.url), env } },
    load: [
      { topic: 'orders', perSecond: 5, record: (n) => ({ value: { id: `o${n}`, cents: n } }) },
    ],
    expect: [
      flow({
        from: 'orders',
        to,
        id: ({ value }) => JSON.parse(value).id,
        delivery: 'exactly-once',
      }),
    ],
  });
}
