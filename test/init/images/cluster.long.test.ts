import { expect, it } from 'vitest';
import { app, draft, kafka } from './drafted.ts';

it('replaces Kafka, ZooKeeper and the schema registry at their addresses', async () => {
  const { machines, addresses, cluster } = await draft({
    app,
    zookeeper: { image: 'confluentinc/cp-zookeeper' },
    broker: {
      image: 'acme/broker',
      ports: ['19092:9092', '9101:9101'],
      environment: {
        KAFKA_ADVERTISED_LISTENERS: 'IN_SIDE://broker:29092,OUT://localhost:9092',
        KAFKA_LISTENERS: 'IN_SIDE://:29092,OUT://:9092,CONTROLLER://:9093',
        KAFKA_AUTO_CREATE_TOPICS_ENABLE: false,
      },
    },
    schemas: { image: 'confluentinc/cp-schema-registry', container_name: 'sr' },
  });
  expect(Object.keys(machines)).toEqual(['schemas', 'app']);
  expect(addresses).toEqual({
    cluster: ['broker:29092', 'localhost:9092', 'broker:9092', 'localhost:19092', 'zookeeper:2181'],
    schemas: ['schemas:8081', 'sr:8081'],
  });
  expect(cluster.settings.autoCreateTopicsEnable).toBe(false);
});

it('replaces Redpanda and its schema registry', async () => {
  const command = [
    'redpanda start',
    '--advertise-kafka-addr in://rp:9093',
    '--schema-registry-addr=0.0.0.0:8081',
  ];
  const { addresses } = await draft({ app, rp: { image: 'redpandadata/redpanda', command } });
  expect(addresses).toEqual({ cluster: ['rp:9093'], registry: ['rp:8081'] });
});

it('leaves a port of localhost to the machine that listens on it', async () => {
  const schemas = { image: 'confluentinc/cp-schema-registry', ports: ['8081:8081', '9000:8081'] };
  const { addresses } = await draft({ schemas, api: { ...app, expose: ['8081'] } });
  expect(addresses.schemas).toEqual(['schemas:8081', 'localhost:9000']);
});

it('keeps every name of a container reachable', async () => {
  const { machines, addresses } = await draft({
    My_DB: { image: 'postgres', hostname: 'pg', networks: { back: { aliases: ['sql.local'] } } },
    admin: {
      ...app,
      container_name: 'office',
      working_dir: '/',
      ports: ['8081:80'],
      links: ['My_DB:data'],
    },
    order_api: { ...app, working_dir: '/', depends_on: ['admin'] },
    'order-api': { ...app, environment: { A: 'order_api:3000', B: 'host.docker.internal:8081' } },
  });
  expect(Object.keys(machines)).toEqual(['my-db', 'admin-service', 'order-api-2', 'order-api']);
  expect(addresses).toEqual({
    'my-db': ['my_db:5432', 'pg:5432', 'sql.local:5432', 'data:5432'],
    'admin-service': ['admin:80', 'office:80'],
    'admin-service:80': ['host.docker.internal:8081'],
    'order-api-2': ['order_api:3000'],
  });
});

it('takes the topics from variables, commands and mounted scripts', async () => {
  const script = `
    kafka-topics.sh --list
    kafka-topics.sh --create --topic $$FIRST --partitions=4 \\
      --replication-factor 1 --config cleanup.policy=compact
    for name in b c; do kafka-topics.sh --create --topic "$$name"; done
    kafka-topics.sh --create --topic $$(cat name)`;
  const { machines, topics, output } = await draft(
    {
      app: { ...app, environment: { OUT_TOPIC: 'g', IN_TOPIC: 'a' }, depends_on: ['job'] },
      kafka: { ...kafka, environment: { KAFKA_CREATE_TOPICS: 'k:2:1:compact' } },
      job: { ...kafka, entrypoint: ['sh', '-c'], command: [script], environment: { FIRST: 'a' } },
      rpk: { image: 'redpandadata/redpanda', command: 'topic create d e -p5 --brokers kafka:9092' },
      setup: { image: 'tools', command: 'sh /in/topics.sh', volumes: ['.:/in'] },
    },
    { 'topics.sh': 'NAME=f\nrpk topic create "$NAME" -r 1\n' },
  );
  expect(Object.keys(machines)).toEqual(['app']);
  expect(topics.map(({ name, partitions }) => name + partitions).join()).toBe(
    'k2,a4,b3,c3,d5,e5,f3,g3',
  );
  expect(topics[1]).toMatchObject({
    replicationFactor: 3,
    configs: { 'cleanup.policy': 'compact' },
  });
  expect(output).toContain('Not every topic that job creates could be read');
});
