import { flow, type RealMachine, scenario } from 'ordeal';
import { postgres } from 'ordeal/postgres';

const init = `
  create table orders (id text primary key, customer text);
  create table outbox (id text primary key, aggregatetype text, aggregateid text, payload text);`;

const connector = {
  'connector.class': 'io.debezium.connector.postgresql.PostgresConnector',
  'database.hostname': 'db',
  'database.user': 'postgres',
  'database.dbname': 'postgres',
  'plugin.name': 'pgoutput',
  'topic.prefix': 'shop',
  'table.include.list': 'public.outbox',
  transforms: 'outbox',
  'transforms.outbox.type': 'io.debezium.transforms.outbox.EventRouter',
};

/** Registers the connector, unless Kafka Connect has it already. */
async function ready({ address }: RealMachine): Promise<void> {
  const url = `http://${address}/connectors/outbox/config`;
  const known = await fetch(url);
  if ((await known.text()).includes('pgoutput')) return;
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(url, { method: 'PUT', headers, body: JSON.stringify(connector) });
  if (!response.ok) throw new Error(await response.text());
}

export default scenario({
  name: 'outbox',
  description: 'Every stored order reaches Kafka through the outbox table and Debezium.',
  topics: [{ name: 'outbox.event.orders' }],
  machines: {
    db: postgres({ real: true, init }),
    connect: {
      command: [
        'java',
        '-Xmx512m',
        '-XX:TieredStopAtLevel=1',
        '-XX:-UsePerfData',
        '-cp',
        'target/dependency/*',
      ],
      args: ['org.apache.kafka.connect.cli.ConnectDistributed', 'connect.properties'],
      cwd: new URL('.', import.meta.url),
      server: { port: 8083, ready, survivesPowerLoss: true },
    },
    orders: {
      entry: new URL('orders.mjs', import.meta.url),
      env: { BUG: process.env.BUG ?? '0' },
    },
  },
  load: [
    {
      http: 'http://orders:3000/orders',
      perSecond: 5,
      request: (n) => ({ body: { id: `order-${n}`, customer: `c${n % 8}` } }),
    },
  ],
  expect: [
    flow({
      from: { sql: 'select id from orders' },
      to: 'outbox.event.orders',
      id: (record) => JSON.parse(record.value).id,
    }),
  ],
});
