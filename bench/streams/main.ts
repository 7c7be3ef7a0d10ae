/**
 * `npm run bench:streams -- --kafka DIR`: an exactly-once count with `ordeal/streams` and with Java's
 * Kafka Streams, against `serve` and Apache Kafka. DIR also needs the kafka-streams jars. The rate
 * is taken from the first committed result to the last, and every final count is verified.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { assert } from '../../src/base/assert.ts';
import { connect, type KafkaClient } from '../../src/client.ts';
import { findKafka, withClusters } from '../../tools/differential/side-by-side.ts';
import { type BenchRow, print } from '../row.ts';

const { values } = parseArgs({ options: { kafka: { type: 'string' } } });
const { jars, version } = findKafka(values.kafka);
const [keys, perKey, partitions] = [1_000, 3_000, 3];
const processors: Record<string, string[]> = {
  'ordeal-streams': [process.execPath, join(import.meta.dirname, 'count.mjs')],
  java: ['java', '-cp', join(jars, '*'), join(import.meta.dirname, 'Count.java')],
};

async function fill(client: KafkaClient): Promise<void> {
  const producer = client.producer({ batchBytes: 131_072 });
  const value = new Uint8Array(100);
  for (let n = 1; n <= keys * perKey; n++) {
    producer.send({ topic: 'input', key: Buffer.from(`key${n % keys}`), value }, (error) =>
      assert(error === null, `the input is written: ${error}`),
    );
    if (n % 50_000 === 0) await new Promise<void>((resolve) => producer.flush(resolve));
  }
}

/** Input records per second. */
async function rateOf(client: KafkaClient, topic: string): Promise<number> {
  const consumer = client.consumer({ isolation: 'read_committed', autoOffsetReset: 'earliest' });
  consumer.assign(Array.from({ length: partitions }, (_, partition) => ({ topic, partition })));
  const counts = new Map<string, number>();
  let first: { atMs: number; total: number } | undefined;
  let total = 0;
  while (total < keys * perKey) {
    await new Promise<void>((resolve) => consumer.waitForRecords(resolve));
    for (const { key, value } of consumer.poll(Number.MAX_SAFE_INTEGER)) {
      const [name, count] = [Buffer.from(key!).toString(), Buffer.from(value!).readUInt32BE(4)];
      total += count - (counts.get(name) ?? 0);
      counts.set(name, count);
    }
    if (total > 0) first ??= { atMs: performance.now(), total };
  }
  consumer.close();
  assert(
    [...counts.values()].every((count) => count === perKey),
    'every count is exact',
  );
  return ((total - first!.total) * 1000) / (performance.now() - first!.atMs);
}

async function measure(client: KafkaClient, broker: string, name: string): Promise<number> {
  const [command, ...words] = processors[name]!;
  const state = mkdtempSync(join(tmpdir(), 'ordeal-bench-'));
  const child = spawn(command!, [...words, broker, 'input', name, state], { stdio: 'inherit' });
  const exited = once(child, 'exit');
  try {
    const rate = await Promise.race([rateOf(client, name), exited]);
    assert(typeof rate === 'number', `${name} runs until it is stopped`);
    return rate;
  } finally {
    child.kill('SIGKILL');
    await exited;
    rmSync(state, { recursive: true });
  }
}

await withClusters({ jars, javaOptions: [] }, async (partners) => {
  const rows: BenchRow[] = [];
  for (const { cluster } of partners) {
    const broker = `127.0.0.1:${cluster.ports[0]}`;
    const client = connect({ brokers: [broker] });
    const topics = ['input', ...Object.keys(processors)];
    await client
      .admin()
      .createTopics(topics.map((name) => ({ name, partitions, replicationFactor: 3 })));
    await fill(client);
    for (const name of Object.keys(processors)) {
      const value = await measure(client, broker, name);
      const against = cluster.name === 'ours' ? 'serve' : 'Apache Kafka';
      rows.push({ name: `${name} against ${against}`, value, unit: 'records/s' });
    }
    client.close();
  }
  print(`An exactly-once count, beside Kafka Streams ${version}`, rows);
});
