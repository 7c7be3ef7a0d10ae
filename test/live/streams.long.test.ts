/** `ordeal/streams` on real sockets and files. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { connect } from '../../src/client.ts';
import { cluster } from '../../src/cluster.ts';
import { KafkaStreams, StreamsBuilder } from '../../src/streams.ts';

const kafka = await cluster();
const { brokers } = kafka;
const client = connect({ brokers });
const producer = client.producer({ lingerMs: 0 });
const stateDir = mkdtempSync(join(tmpdir(), 'ordeal-streams-'));
afterAll(async () => {
  client.close();
  await kafka.close();
  rmSync(stateDir, { recursive: true });
});

const text = (bytes) => Buffer.from(bytes).toString();
const create = (names, partitions = 1) =>
  client.admin().createTopics(names.map((name) => ({ name, partitions, replicationFactor: 3 })));

async function send(topic, ...values) {
  for (const value of values)
    await producer.sendAsync({ topic, key: Buffer.from('k'), value: Buffer.from(value) });
}

async function read(topic, count) {
  const consumer = client.consumer({ isolation: 'read_committed', autoOffsetReset: 'earliest' });
  consumer.assign([{ topic, partition: 0 }]);
  const records = [];
  while (records.length < count) {
    await new Promise((resolve) => consumer.waitForRecords(resolve));
    records.push(...consumer.poll());
  }
  consumer.close();
  return records;
}

const valuesOf = async (topic, count) => (await read(topic, count)).map(({ value }) => text(value));

/** Sums the topic `id` into `<id>-out`. */
function application(id, config = {}, prepare = (stream) => stream) {
  const builder = new StreamsBuilder();
  prepare(builder.stream(id), builder)
    .groupByKey()
    .sum((n) => n)
    .toStream()
    .to(`${id}-out`);
  const settings = { applicationId: id, brokers, stateDir, processingGuarantee: 'exactly_once_v2' };
  const app = new KafkaStreams(builder.build(), { ...settings, ...config });
  onTestFinished(() => app.close());
  return app;
}

async function input(id, ...values) {
  await create([id, `${id}-out`]);
  await send(id, ...values);
}

it("runs the guide's example, which exits with 0 on SIGTERM", async () => {
  await create(['views', 'counts']);
  await send('views', '{"page":"a"}', '{"page":"b"}', '{"page":"a"}');
  const entry = join(import.meta.dirname, '../../examples/page-views/count.mjs');
  const env = { ...process.env, BROKERS: kafka.bootstrap };
  const child = spawn('node', [entry], { cwd: stateDir, env });
  onTestFinished(() => void child.kill('SIGKILL'));
  expect(await valuesOf('counts', 3)).toEqual(['1', '1', '2']);
  child.kill('SIGTERM');
  expect(await once(child, 'exit')).toEqual([0, null]);
});

describe.each(['exactly_once_v2', 'at_least_once'])('with %s', (processingGuarantee) => {
  it('keeps its state whether the local copy is intact, damaged or gone', async () => {
    const id = processingGuarantee;
    const journal = join(stateDir, id, `${id}-sum-1-changelog-0`, 'journal');
    await input(id);
    const changes = [
      () => {},
      () => {},
      () => writeFileSync(journal, readFileSync(journal).subarray(0, -1)),
      () => rmSync(join(stateDir, id), { recursive: true }),
    ];
    for (const [at, change] of changes.entries()) {
      change();
      await send(id, '5');
      const app = application(id, { processingGuarantee });
      await Promise.race([app.run(), read(`${id}-out`, at + 1)]);
      await app.close();
    }
    expect(await valuesOf(`${id}-out`, 4)).toEqual(['5', '10', '15', '20']);
  });
});

it('does not wait for an idle input that is assigned again in one fetch session', async () => {
  await create(['idle']);
  const idle = [{ topic: 'idle', partition: 0, from: 0 }];
  const consumer = client.consumer({ maxWaitMs: 20 });
  for (let round = 0; round < 2; round++) {
    consumer.assign([]);
    consumer.assign(idle);
    expect(consumer.isBehind('idle', 0)).toBe(true);
    await expect.poll(() => consumer.isBehind('idle', 0)).toBe(false);
  }
  consumer.close();
});

it('waits for topics that its broker does not know yet', async () => {
  const running = application('late').run();
  await new Promise((resolve) => setTimeout(resolve, 200));
  await input('late', '1');
  expect(await Promise.race([running, valuesOf('late-out', 1)])).toEqual(['1']);
});

describe('a record that cannot be decoded', () => {
  it('stops the application, and is counted once it is skipped', async () => {
    await input('bad', '1', '{', '2');
    await expect(application('bad').run()).rejects.toThrow(/offset 1 of bad-0.*Set onDecodeError/);
    const seen = [];
    const onDropped = (reason, { offset }) => seen.push([reason, offset]);
    const app = application('bad', { onDecodeError: () => 'skip', onDropped });
    void app.run();
    expect(await valuesOf('bad-out', 2)).toEqual(['1', '3']);
    expect([seen, app.dropped.undecodable]).toEqual([[['undecodable', 1]], 1]);
  });

  it('becomes a dead letter with its bytes and its origin', async () => {
    await create(['letters']);
    await input('dead', '1', '{');
    void application('dead', { onDecodeError: { deadLetter: 'letters' } }).run();
    const [{ value, headers }] = await read('letters', 1);
    expect(text(value)).toBe('{');
    expect(headers.map((one) => `${one.key}=${text(one.value)}`)).toContain(
      '__streams.errors.offset=1',
    );
  });
});

describe('an application rejects', () => {
  it('an invalid setting', () => {
    expect(() => application('a', { brokers: ['b1'] })).toThrow('brokers.0: expected host:port');
    expect(() => application('a', { statedir: 'x' })).toThrow('statedir');
  });

  it('a missing topic', async () => {
    await expect(application('none').run()).rejects.toThrow('topic none does not exist: create it');
  });

  it('inputs that are not co-partitioned', async () => {
    await input('narrow');
    await create(['wide'], 2);
    const joined = (stream, builder) => stream.join(builder.table('wide'), (left) => left);
    await expect(application('narrow', {}, joined).run()).rejects.toThrow(
      /not co-partitioned.*wide has 2/,
    );
  });

  it('with the error of an operator', async () => {
    await input('throws', '1');
    const failing = (stream) => stream.mapValues((n) => n.a.b);
    await expect(application('throws', {}, failing).run()).rejects.toThrow(TypeError);
  });

  it('the state directory of a running instance', async () => {
    await input('twice', '1');
    await Promise.race([application('twice').run(), read('twice-out', 1)]);
    await expect(application('twice').run()).rejects.toThrow(
      /^stateDir: .*give each instance its own/,
    );
  });
});
