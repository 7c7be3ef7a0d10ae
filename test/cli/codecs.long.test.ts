/** What one real client packs another one unpacks, and the broker keeps it as it was packed. */

import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import kafkajs, { type EachMessageHandler, type Kafka } from 'kafkajs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { segmentFileName } from '../../src/kafka/log/names.ts';
import { compression, compressions } from '../../src/kafka/records/batch.ts';
import { compress, decompress } from '../../src/kafka/records/compression.ts';
import { forEachBatch } from '../../src/kafka/records/reader.ts';
import { createTopics } from './create-topics.ts';
import { findKcat, ServedCluster } from './served-cluster.ts';

const run = promisify(execFile);
const kcat = findKcat();
const codecs = ['gzip', 'snappy', 'lz4', 'zstd'] as const;

let cluster: ServedCluster;
let kafka: Kafka;

// kafkajs brings gzip alone. For the others it gets ours: kcat has its own.
for (const codec of codecs.slice(1)) {
  Object.assign(kafkajs.CompressionCodecs, {
    [compressions.indexOf(codec)]: () => ({
      compress: ({ buffer }: { buffer: Buffer }) => Buffer.from(compress(codec, buffer)),
      decompress: (bytes: Buffer) => Buffer.from(decompress(codec, bytes)),
    }),
  });
}

/** Each is long enough to be worth packing by itself. */
const valuesOf = (writer: string): string[] =>
  Array.from({ length: 200 }, (_, at) => `${writer}-${at}-${'x'.repeat(200)}`);

async function readByKafkajs(topic: string, count: number): Promise<string[]> {
  const consumer = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 100 });
  await consumer.subscribe({ topic, fromBeginning: true });
  const read: string[] = [];
  await new Promise<void>((done, fail) => {
    const eachMessage: EachMessageHandler = async ({ message }) => {
      if (read.push(`${message.value}`) === count) done();
    };
    consumer.run({ eachMessage }).catch(fail);
  });
  await consumer.disconnect();
  return read;
}

function storedCodecs(topic: string): (string | null)[] {
  const file = join(cluster.data, 'b1', `${topic}-0`, segmentFileName(0, null, 'log'));
  const found = new Set<string | null>();
  forEachBatch(readFileSync(file), (bytes, position) => found.add(compression(bytes, position)));
  return [...found];
}

describe.skipIf(kcat === null && process.env.CI === undefined)('kcat and kafkajs', () => {
  beforeAll(async () => {
    cluster = await ServedCluster.start();
    kafka = new kafkajs.Kafka({
      brokers: cluster.brokers,
      logLevel: kafkajs.logLevel.NOTHING,
      retry: { retries: 20 },
    });
    const replicaAssignment = [{ partition: 0, replicas: [1, 2, 3] }];
    const admin = kafka.admin();
    await createTopics(
      admin,
      codecs.map((topic) => ({ topic, replicaAssignment })),
    );
    await admin.disconnect();
  });

  afterAll(() => cluster?.remove());

  it.concurrent.each(codecs)('read what the other has packed by %s', async (topic) => {
    const [first, second] = [valuesOf('kafkajs'), valuesOf('kcat')];
    const producer = kafka.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner });
    await producer.connect();
    const messages = first.map((value) => ({ value }));
    await producer.send({ topic, messages, compression: compressions.indexOf(topic) });
    await producer.disconnect();
    const where = ['-q', '-b', cluster.brokers[0]!, '-t', topic];
    const writing = run(kcat!, [...where, '-P', '-X', `compression.codec=${topic}`]);
    writing.child.stdin!.end(`${second.join('\n')}\n`);
    await writing;

    const all = [...first, ...second];
    const { stdout } = await run(kcat!, [...where, '-C', '-o', 'beginning', '-e']);
    expect(stdout.trim().split('\n')).toEqual(all);
    expect(await readByKafkajs(topic, all.length)).toEqual(all);
    expect(storedCodecs(topic)).toEqual([topic]);
  });
});
