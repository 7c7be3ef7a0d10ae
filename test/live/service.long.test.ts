/** One cluster, step by step: its settings, token, metrics, and brokers that join and leave. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka, logLevel, Partitioners } from 'kafkajs';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { type Cluster, type ClusterOptions, cluster } from '../../src/cluster.ts';
import { tokenProblem } from '../../src/live/control/access.ts';
import { freePorts } from '../../src/live/ports.ts';
import { captured } from '../cli/captured.ts';

const token = 'a-token-for-this-test';
const group = 'a "quoted"\\\ngroup';
let options: ClusterOptions;
let kafka: Cluster;

beforeAll(async () => {
  vi.stubEnv('KAFKA_NUM_PARTITIONS', 'not read');
  options = {
    data: mkdtempSync(join(tmpdir(), 'ordeal-service-')),
    port: await freePorts(8),
    properties: { 'node.id': 0, 'num.io.threads': 4 },
    topics: [{ name: 'orders', partitions: 4 }],
    control: 0,
    controlToken: token,
  };
  kafka = await cluster(options);
});

afterAll(async () => {
  vi.unstubAllEnvs();
  await kafka.close();
  rmSync(options.data!, { recursive: true, force: true });
});

const get = (path: string, given: string | null = token): Promise<Response> =>
  fetch(`${kafka.control}${path}`, {
    headers: given === null ? {} : { authorization: `Bearer ${given}` },
  });

const metrics = async (): Promise<string[]> => (await (await get('/metrics')).text()).split('\n');

const client = (): Kafka =>
  new Kafka({ brokers: [...kafka.brokers], logLevel: logLevel.NOTHING, retry: { retries: 10 } });

it('takes a port, a node id and settings, and reads no variable', () => {
  expect(kafka.listeners).toEqual({ PLAINTEXT: `127.0.0.1:${options.port}` });
  expect(kafka.warnings).toEqual([
    'properties: num.io.threads has no effect: a node is single-threaded',
  ]);
});

it('needs the token for all routes but /ready', async () => {
  const status = async (path: string, given: string | null) => (await get(path, given)).status;
  for (const path of ['/state', '/metrics', '/openapi.json']) {
    const tokens = [null, token.slice(1), `${token}x`, token];
    expect(await Promise.all(tokens.map((each) => status(path, each)))).toEqual([
      401, 401, 401, 200,
    ]);
  }
  expect(await status('/ready', null)).toBe(200);
});

it('needs a token beyond loopback', () => {
  const problem = (host: string, given?: string) =>
    tokenProblem({ host, port: 0, token: given }, 'T');
  expect(problem('127.0.0.2')).toBeNull();
  expect(problem('0.0.0.0')).toContain('needs a token on 0.0.0.0: set T');
  expect(problem('0.0.0.0', 'short')).toContain('T must be 16');
  expect(problem('0.0.0.0', token)).toBeNull();
});

it('has metrics of offsets, lag and traffic', async () => {
  const producer = client().producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  await producer.send({
    topic: 'orders',
    messages: ['a', 'b', 'c'].map((value) => ({ value, partition: 1 })),
  });
  await producer.disconnect();
  const consumer = client().consumer({ groupId: group, maxWaitTimeInMs: 50 });
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  await new Promise<void>((resolve) =>
    consumer.run({ autoCommit: false, eachMessage: async () => resolve() }),
  );
  await consumer.commitOffsets([{ topic: 'orders', partition: 1, offset: '1' }]);
  await consumer.disconnect();
  expect(await metrics()).toEqual(
    expect.arrayContaining([
      'kafka_controller_kafkacontroller_activecontrollercount{id="0"} 1',
      'kafka_topic_partition_current_offset{topic="orders",partition="1"} 3',
      'kafka_consumergroup_lag{consumergroup="a \\"quoted\\"\\\\\\ngroup",topic="orders",partition="1"} 2',
      'kafka_network_requestmetrics_requests_total{id="0",request="Produce"} 1',
      'kafka_server_brokertopicmetrics_bytesin_total{id="0"} 85',
      'kafka_server_brokertopicmetrics_bytesout_total{id="0"} 85',
    ]),
  );
});

it('rejects changes that cannot be made', async () => {
  await expect(kafka.removeBroker('b0')).rejects.toThrow('0 would remain without b0');
  await expect(kafka.removeBroker('b9')).rejects.toThrow('there is no broker b9');
  await expect(kafka.addBroker({ id: 0 })).rejects.toThrow('0 is not available');
});

it('gives a new broker its share of replicas and leaders', async () => {
  const adding = kafka.addBroker();
  await expect(kafka.addBroker()).rejects.toThrow('another broker is being added');
  const { partitions } = await adding;
  expect(kafka.brokers).toHaveLength(2);
  expect(partitions).toHaveLength(7);
  expect(partitions.filter(({ leader }) => leader === 'b1')).toHaveLength(3);
});

it('is not ready while a broker is down, and counts its offline partitions', async () => {
  await using _ = await kafka.inject({ kind: 'restart', target: 'b1' });
  expect((await get('/ready')).status).toBe(503);
  await expect
    .poll(metrics, { timeout: 10_000 })
    .toEqual(
      expect.arrayContaining([
        'kafka_broker_up{id="1"} 0',
        'kafka_controller_kafkacontroller_offlinepartitionscount 3',
      ]),
    );
});

it('removes brokers with ordeal control, and keeps the voter as a controller', async () => {
  await kafka.waitFor({ isHealthy: true });
  const control = (...words: string[]) => captured('control', ...words, '--url', kafka.control!);
  expect((await control('state')).stderr).toContain('set ORDEAL_CONTROL_TOKEN');
  vi.stubEnv('ORDEAL_CONTROL_TOKEN', token);
  expect((await control('add-broker', '20', '--no-rebalance')).code).toBe(0);
  expect((await kafka.state()).partitions.filter(({ leader }) => leader === 'b20')).toEqual([]);
  expect(await control('remove-broker', 'b1')).toMatchObject({ code: 0, stderr: '' });
  const state = await kafka.removeBroker('b0');
  expect(state).toMatchObject({ controller: 'b0', brokers: [{ name: 'b20' }] });
  expect(new Set(state.partitions.flatMap(({ replicas }) => replicas))).toEqual(new Set(['b20']));
});

it('has the same brokers, records and offsets after a restart', async () => {
  await kafka.close();
  kafka = await cluster(options);
  const admin = client().admin();
  expect((await admin.describeCluster()).brokers.map(({ nodeId }) => nodeId)).toEqual([20]);
  await admin.disconnect();
  await expect
    .poll(metrics, { timeout: 10_000 })
    .toContainEqual(expect.stringMatching(/^kafka_consumergroup_lag.* 2$/));
});
