import { type FlowRecord, flow, type Scenario, scenario } from 'ordeal';
import { postgres, type SqlInvariant } from 'ordeal/postgres';

const http = 'http://api:3000/orders';
const id = (record: FlowRecord): string => JSON.parse(record.value).id;
const orders = { sql: 'select id from orders' };

const invariants: Record<string, SqlInvariant[]> = {
  'lost-update': [
    {
      name: 'every order is counted',
      holds: 'select sum(balance) = (select count(*) from orders) from accounts',
    },
  ],
  'write-skew': [
    {
      name: 'a slot is booked once',
      holds: 'select count(*) = 1, slot from bookings group by slot',
    },
  ],
};

/** `name` is a handler of `handlers.mjs`. */
export const race = (name: string, hasBug = process.env.BUG === '1'): Scenario =>
  scenario({
    name,
    description: 'Concurrent orders are stored correctly.',
    cluster: false,
    machines: {
      db: postgres({
        init: new URL('./schema.sql', import.meta.url),
        invariants: invariants[name] ?? [],
      }),
      api: {
        entry: new URL('./main.mjs', import.meta.url),
        env: { HANDLER: name, BUG: hasBug ? '1' : '0' },
      },
    },
    load: [
      {
        http,
        perSecond: 4,
        request: (n) => ({ body: { id: `o${n}`, account: `a${n % 2}`, slot: `s${n >> 1}` } }),
      },
    ],
    expect: [
      flow({ from: { http }, to: orders, id }),
      ...(name === 'outbox-gap'
        ? [flow({ from: orders, to: { http: 'http://warehouse/shipments' }, id })]
        : []),
    ],
  });
