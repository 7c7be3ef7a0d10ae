/** `serve` with settings, in real processes on loopback. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { Kafka, logLevel } from 'kafkajs';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { freePorts } from './served-cluster.ts';

const launcher = resolve(import.meta.dirname, '../../bin/ordeal.js');
const children: ChildProcess[] = [];
let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'ordeal-serve-settings-'));
});

async function stopAll(): Promise<void> {
  for (const child of children.splice(0).reverse()) {
    if (child.exitCode === null && child.kill('SIGTERM')) await once(child, 'exit');
  }
}

afterEach(async () => {
  await stopAll();
  rmSync(folder, { recursive: true, force: true });
});

/** Resolves when it is ready, with a way to read its output. */
function serve(flags: readonly string[], variables: object = {}): Promise<() => string> {
  const env = { ...process.env, ...variables };
  const child = spawn(process.execPath, [launcher, 'serve', ...flags], { env });
  children.push(child);
  let output = '';
  return new Promise((ready, reject) => {
    child.once('exit', () => reject(new Error(output)));
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (bytes) => {
        output += String(bytes);
        if (/^ready$/m.test(output)) ready(() => output);
      });
    }
  });
}

const adminAt = (address: string) =>
  new Kafka({ brokers: [address], logLevel: logLevel.NOTHING }).admin();

it('forms a cluster of a controller and a broker, each with the variables of its container', async () => {
  const port = await freePorts(2);
  const node = (id: number, role: string, listener: string) =>
    serve([], {
      KAFKA_NODE_ID: id,
      KAFKA_PROCESS_ROLES: role,
      KAFKA_LISTENERS: listener,
      KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
      KAFKA_CONTROLLER_QUORUM_VOTERS: `100@localhost:${port}`,
      KAFKA_LOG_DIRS: join(folder, role),
      KAFKA_NUM_PARTITIONS: 5,
      KAFKA_PLUGIN_SECRET: 'hunter2',
    });
  const [controller, broker] = await Promise.all([
    node(100, 'controller', `CONTROLLER://localhost:${port}`),
    node(0, 'broker', `PLAINTEXT://localhost:${port + 1}`),
  ]);
  const admin = adminAt(`127.0.0.1:${port + 1}`);
  const configEntries = [{ name: 'file.delete.delay.ms', value: '1' }];
  await admin.createTopics({ topics: [{ topic: 'orders', configEntries }], waitForLeaders: false });
  await expect.poll(broker).toContain('warning: file.delete.delay.ms has no effect');
  expect((await admin.fetchTopicMetadata()).topics[0]!.partitions).toHaveLength(5);
  expect((await admin.describeCluster()).brokers).toEqual([
    { nodeId: 0, host: 'localhost', port: port + 1 },
  ]);
  await admin.disconnect();
  expect(broker()).toContain('KAFKA_PLUGIN_SECRET: plugin.secret is not a known broker setting');
  expect(controller() + broker()).not.toContain('hunter2');
});

it.runIf(process.platform === 'linux')(
  'listens on --host, and keeps a broker that joined',
  async () => {
    const port = await freePorts(4);
    const flags = ['--brokers', '1', '--host', '127.0.0.2', '--port', `${port}`, '--data', folder];
    const output = await serve([...flags, '--control', '0']);
    const url = /^control at (http:\/\/127\.0\.0\.2:\d+)$/m.exec(output())![1];
    expect((await fetch(`${url}/brokers`, { method: 'POST' })).status).toBe(200);
    expect(await (await fetch(`${url}/metrics`)).text()).toContain(
      'requests_total{id="1",request="BrokerRegistration"}',
    );
    await stopAll();
    await serve(flags);
    const admin = adminAt(`127.0.0.2:${port}`);
    const { brokers } = await admin.describeCluster();
    await admin.disconnect();
    expect(brokers.map((each) => `${each.host}:${each.port - port}`).sort()).toEqual([
      '127.0.0.2:0',
      '127.0.0.2:2',
    ]);
  },
);
