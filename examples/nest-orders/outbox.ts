import { type FlowRecord, flow, type Scenario, scenario } from 'ordeal';
import { postgres } from 'ordeal/postgres';

const id = (record: FlowRecord): string => JSON.parse(record.value).id;
const rows = { sql: 'select id from payments' };
const total = `(select sum(balance) from accounts) + (select coalesce(sum(amount), 0) from payments)`;

export const orders = (name: 'outbox' | 'dual-write'): Scenario =>
  scenario({
    name,
    description: 'Every order becomes one payment row, and every payment row is published.',
    topics: [{ name: 'orders' }, { name: 'payments' }],
    machines: {
      db: postgres({
        init: new URL('./schema.sql', import.meta.url),
        invariants: [
          { name: 'balances add up', holds: `select ${total} = 800000`, when: 'each-commit' },
        ],
      }),
      payments: {
        entry: new URL('./src/main.ts', import.meta.url),
        env: { PUBLISH: name, KAFKA_PASSWORD: 'an example' },
      },
    },
    security: { users: { payments: 'an example' } },
    load: [
      {
        topic: 'orders',
        perSecond: 5,
        record: (n) => ({
          key: `a${n % 8}`,
          value: { id: `o${n}`, account: `a${n % 8}`, amount: 10 + (n % 90) },
        }),
      },
    ],
    expect: [
      flow({ from: 'orders', to: rows, id, delivery: 'exactly-once' }),
      flow({ from: rows, to: 'payments', id }),
    ],
  });

export default orders('outbox');
