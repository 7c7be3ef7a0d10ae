// @slowest
/**
 * Brokers are killed at random moments while a producer writes; `KILLS=50 npm run test:kills` is
 * the long form of what CI runs.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { KafkaClient } from '../../src/kafka/client/client.ts';
import { realHost } from '../../src/real/host.ts';
import { SimRandom } from '../../src/sim/random.ts';
import { testSeed } from '../seed.ts';
import { ServedCluster } from './served-cluster.ts';

const kills = Number(process.env.KILLS ?? 4);
const random = new SimRandom(String(testSeed), '').stream('kills');
const partitions = 3;
const topic = 'orders';

let cluster: ServedCluster;
let door: string;
let directory: string;
let client: KafkaClient;

beforeAll(async () => {
  cluster = await ServedCluster.start('--control', '0', '--log-dirs', '2');
  door = /^control at (.+)$/m.exec(cluster.output)![1]!;
  directory = mkdtempSync(join(tmpdir(), 'ordeal-client-'));
  const bootstrap = cluster.brokers.map((broker) => {
    return { host: '127.0.0.1', port: Number(broker.split(':')[1]) };
  });
  const host = realHost({ machine: 'client', directory });
  client = new KafkaClient({ host, clientId: 'kills', bootstrap });
});

afterAll(async () => {
  client.close();
  rmSync(directory, { recursive: true, force: true });
  await cluster.remove();
});

it(
  `${kills} times a broker is killed under load: nothing acknowledged is lost, every log opens`,
  async () => {
    const configs = { 'min.insync.replicas': '2', 'segment.bytes': '1048576' };
    const topics = [{ name: topic, partitions, replicationFactor: 3, configs }];
    await client.admin().createTopics(topics);
    const acknowledged: string[][] = Array.from({ length: partitions }, () => []);
    const writing = write(acknowledged);
    for (let i = 0; i < kills; i++) {
      await pause(random.int(4_000));
      const target = `b${1 + random.int(3)}`;
      const durationMs = random.int(1_000);
      await ask('/faults', { kind: 'crash', target, durationMs });
    }
    await ask('/wait', { until: { isHealthy: true }, timeoutMs: 120_000 });
    await writing.stop();
    const total = acknowledged.reduce((sum, values) => sum + values.length, 0);
    expect(total).toBeGreaterThan(100 * kills);
    await expectAll(acknowledged);
    expect(await cluster.stop('SIGTERM'), cluster.output).toEqual([0]);
    await cluster.startAll('--control', '0');
    await expectAll(acknowledged);
    // What only a kill has cut short is no damage.
    expect(cluster.output).not.toMatch(/damaged|missing|does not fit/);
  },
  300_000 + kills * 15_000,
);

async function ask(path: string, body: object): Promise<void> {
  const answer = await fetch(`${door}${path}`, { method: 'POST', body: JSON.stringify(body) });
  if (!answer.ok) throw new Error(`${path}: ${await answer.text()}`);
}

/** Rising numbers to each partition, until it is stopped; notes what was acknowledged. */
function write(acknowledged: string[][]): { stop(): Promise<void> } {
  const producer = client.producer({ deliveryTimeoutMs: 240_000 });
  const text = new TextEncoder();
  let isOver = false;
  const writing = (async () => {
    for (let next = 0; !isOver; next++) {
      for (let partition = 0; partition < partitions; partition++) {
        const value = `${next} ${'x'.repeat(100)}`;
        producer.send({ topic, partition, value: text.encode(value) }, (error) => {
          if (error === null) acknowledged[partition]!.push(value);
        });
      }
      await pause(2);
    }
    await new Promise<void>((resolve) => producer.close(resolve));
  })();
  return {
    stop() {
      isOver = true;
      return writing;
    },
  };
}

/** Each partition holds what was acknowledged, in order, and each value once. */
async function expectAll(acknowledged: readonly (readonly string[])[]): Promise<void> {
  const assignments = acknowledged.map((_, partition) => {
    return { topic, partition, from: 'earliest' as const };
  });
  const queries = assignments.map(({ partition }) => ({ topic, partition, at: 'latest' as const }));
  const ends = await client.admin().listOffsets(queries);
  let left = ends.reduce((sum, { offset }) => sum + offset, 0);
  const read: string[][] = acknowledged.map(() => []);
  const text = new TextDecoder();
  await new Promise<void>((resolve, reject) => {
    const consumer = client.consumer({
      autoOffsetReset: 'none',
      onError: reject,
      onRecords(_topic, partition, records) {
        for (const { value } of records) read[partition]!.push(text.decode(value ?? undefined));
        left -= records.length;
        if (left > 0) return;
        consumer.close();
        resolve();
      },
    });
    consumer.assign(assignments);
  });
  for (const [partition, values] of acknowledged.entries()) {
    expect(new Set(read[partition]).size).toBe(read[partition]!.length);
    const known = new Set(values);
    expect(read[partition]!.filter((value) => known.has(value))).toEqual(values);
  }
}
