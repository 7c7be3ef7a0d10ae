// `ordeal init --images` wrote this file. The edit is at its end: `load` and `expect`.
import { flow, scenario } from 'ordeal';
import { postgres } from 'ordeal/postgres';

// Left out: console.
// Not used: volumes.
// Ordeal replaces kafka, and does not use healthcheck, other variables.
export default scenario({
  name: 'shop',
  description: 'The services of shop keep working while machines and networks fail.',
  cluster: { settings: { 'auto.create.topics.enable': true, 'default.replication.factor': 3 } },
  machines: {
    db: {
      // Not used: volumes./docker-entrypoint-initdb.d.read_only, healthcheck.interval,
      //   healthcheck.timeout, healthcheck.retries.
      image: 'postgres:15',
      cwd: new URL('..', import.meta.url),
      volumes: ['/var/lib/postgresql/data'],
      healthCheck: ['/bin/sh', '-c', 'pg_isready -h 127.0.0.1 -U $POSTGRES_USER'],
      server: {
        port: 5432,
        protocol: postgres(),
        login: { user: 'shop', password: 'local-only', database: 'shop' },
        survivesPowerLoss: true,
      },
      mounts: {
        '/docker-entrypoint-initdb.d': 'postgres/init',
      },
      env: {
        POSTGRES_USER: 'shop',
        POSTGRES_PASSWORD: 'local-only',
        POSTGRES_DB: 'shop',
      },
    },
    cache: {
      image: 'memcached:1.6',
      cwd: new URL('..', import.meta.url),
      command: ['memcached', '--memory-limit=32', '--threads=2'],
      server: { port: 11211 },
    },
    billing: {
      image: 'shop-billing',
      cwd: new URL('../billing', import.meta.url),
      restart: 'always',
      dependsOn: ['db', 'cache'],
      defaultEnv: false,
      env: {
        KAFKA_BOOTSTRAP_SERVERS: 'kafka:9092',
        ORDERS_TOPIC: 'orders',
        DATABASE_URL: 'postgresql://shop:local-only@db:5432/shop',
        MEMCACHED_SERVER: 'cache:11211',
        BUG: '0',
      },
    },
  },
  addresses: {
    cluster: ['kafka:9092', 'localhost:29092', 'kafka:29092'],
  },
  // Ordeal may not read the protocol of a server. Only a flow with `read` checks what that stores.
  acceptGaps: ['protocol-not-read:cache'],
  workload: { producers: 0, consumers: 0 },
  faults: { service: {} },
  topics: [{ name: 'orders', partitions: 3 }],
  load: [
    {
      topic: 'orders',
      record: (n) => ({
        value: { id: `order-${n}`, product: ['tea', 'coffee', 'cocoa'][n % 3], quantity: 2 },
      }),
    },
  ],
  expect: [
    flow({
      from: 'orders',
      to: { sql: 'select id from invoices' },
      id: (record) => JSON.parse(record.value).id,
    }),
  ],
});
