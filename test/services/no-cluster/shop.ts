import { flow, scenario } from 'ordeal';
import { postgres } from 'ordeal/postgres';

const http = 'http://api:3000/orders';

export default scenario({
  name: 'shop',
  description: 'Every accepted order is stored.',
  cluster: false,
  machines: {
    db: postgres({ init: 'CREATE TABLE orders (id text)' }),
    api: { entry: new URL('./api.mjs', import.meta.url), env: { BUG: 'early' } },
  },
  load: [{ http, perSecond: 4, request: (n) => ({ body: { id: `o${n}` } }) }],
  expect: [
    flow({
      from: { http },
      to: { sql: 'SELECT id FROM orders' },
      id: ({ value }) => JSON.parse(value!).id,
    }),
  ],
  phases: { warmUpMs: 1_000, chaosMs: 6_000, calmMs: 500 },
  faults: { service: { everyMs: 1_500 } },
});
