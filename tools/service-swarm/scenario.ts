/** Builds the scenario of a described service. It has the default faults and relaxes no check. */

import {
  type FlowEnd,
  flow,
  type LoadRecord,
  type Scenario,
  type ScenarioInput,
  scenario,
} from 'ordeal';
import { mongodb } from 'ordeal/mongodb';
import { mysql } from 'ordeal/mysql';
import { postgres } from 'ordeal/postgres';
import { redis } from 'ordeal/redis';
import { schemaRegistry } from 'ordeal/schema-registry';
import { mailServer } from '../../examples/own-dependency/mail-server.ts';
import { handled } from '../../src/index.ts';
import { type Description, type Output, writesTopic } from './description.ts';

type Destination = Pick<ScenarioInput, 'machines' | 'stubs'> & { readonly to: FlowEnd };

const file = (name: string): URL => new URL(`./service/${name}`, import.meta.url);
const init = 'create table payments (id varchar(20) primary key)';
const rows = { sql: 'select id from payments' };
const calls = { http: 'http://ledger:3000/payments' };

const destinations: Record<Output, () => Destination> = {
  topic: () => ({ to: 'payments' }),
  transaction: () => ({ to: 'payments' }),
  postgres: () => ({ to: rows, machines: { db: postgres({ init }) } }),
  mysql: () => ({ to: rows, machines: { db: mysql({ init }) } }),
  mongodb: () => ({ to: { collection: 'payments' }, machines: { db: mongodb() } }),
  redis: () => ({ to: { dependency: 'cache', name: 'payment:*' }, machines: { cache: redis() } }),
  endpoint: () => ({ to: calls }),
  stub: () => ({ to: calls, stubs: { [calls.http]: { status: 201 } } }),
  service: () => ({ to: calls, machines: { ledger: { entry: file('ledger.mjs') } } }),
  dependency: () => ({
    to: { dependency: 'mail' },
    machines: { mail: { dependency: mailServer } },
  }),
  file: () => ({ to: { file: '/data/*.json' } }),
  report: () => ({ to: { report: 'paid' } }),
};

const subject = 'orders-value';
const fields = [
  { name: 'id', type: 'string' },
  { name: 'account', type: 'string' },
  { name: 'cents', type: 'int' },
];
const schemas = [{ subject, schema: { type: 'record', name: 'Order', fields } }];

function topicsOf(service: Description): NonNullable<ScenarioInput['topics']> {
  const names = [
    ...(service.input === 'topic' ? ['orders'] : []),
    ...(writesTopic(service.output) ? ['payments'] : []),
    ...(service.hasDeadLetter ? ['rejected'] : []),
  ];
  return names.map((name) => ({
    name,
    partitions: service.partitions,
    replicationFactor: service.brokers,
    createdByService:
      service.createsTopics === 'all' || (service.createsTopics === 'outputs' && name !== 'orders'),
  }));
}

function clusterOf({ brokers, protocol, timeouts }: Description): ScenarioInput['cluster'] {
  // With KIP-848, the session timeout is a setting of the brokers.
  const short = {
    'group.consumer.min.session.timeout.ms': 10_000,
    'group.consumer.session.timeout.ms': 10_000,
  };
  const isShort = protocol === 'consumer' && timeouts === 'short';
  return { brokers, settings: isShort ? short : {} };
}

function loadOf(service: Description, http: string): NonNullable<ScenarioInput['load']> {
  const perSecond = 1;
  const key = (n: number): string => `a${n % 5}`;
  const order = (n: number): object => ({
    id: `o${n}`,
    account: key(n),
    cents: service.hasDeadLetter && n % 4 === 3 ? -1 : n,
  });
  if (service.input === 'http') return [{ http, perSecond, request: (n) => ({ body: order(n) }) }];
  const record = (n: number): LoadRecord => ({ key: key(n), value: order(n) });
  return [
    {
      topic: 'orders',
      perSecond,
      record,
      ...(service.hasRegistry && { valueSchema: { subject } }),
    },
  ];
}

function isExactlyOnce({ output, client, hasDeadLetter }: Description): boolean {
  // @platformatic/kafka returns prefetched records again after a rebalance (docs/clients.md).
  if (output === 'transaction') return client !== 'platformatic';
  // A primary key removes duplicates from a database, but not from the dead-letter topic.
  return !hasDeadLetter && ['postgres', 'mysql', 'mongodb'].includes(output);
}

export function scenarioOf(service: Description): Scenario {
  const { to, machines, stubs } = destinations[service.output]();
  const http = 'http://billing:3000/orders';
  const topics = topicsOf(service);
  const ownTopics = topics.filter(({ createdByService }) => createdByService);
  const billing = {
    entry: file(service.client === 'streams' ? 'streams.mjs' : 'main.mjs'),
    count: service.instances,
    env: { SERVICE: JSON.stringify({ ...service, ownTopics: ownTopics.map(({ name }) => name) }) },
    // The load waits 30 s by itself.
    ...(service.startMs > 30_000 && { startUpMs: service.startMs }),
  };
  return scenario({
    name: `service-${service.seed}`,
    description: `A correct service: ${service.input} to ${service.output}.`,
    ...(service.client === null ? { cluster: false } : { cluster: clusterOf(service), topics }),
    ...(stubs && { stubs }),
    machines: {
      billing,
      ...machines,
      ...(service.hasRegistry && { registry: schemaRegistry({ schemas }) }),
    },
    load: loadOf(service, http),
    expect: [
      flow({
        from: service.input === 'http' ? { http } : 'orders',
        to,
        id: ({ value }) => JSON.parse(value).id,
        delivery: isExactlyOnce(service) ? 'exactly-once' : 'at-least-once',
        order: service.input === 'topic' ? 'per-key' : 'none',
        ...(service.hasDeadLetter && { deadLetter: 'rejected' }),
      }),
      // The mail server does not report its writes.
      ...(service.output === 'dependency'
        ? []
        : [handled({ from: service.input === 'http' ? { http } : 'orders' })]),
    ],
  } as ScenarioInput);
}
