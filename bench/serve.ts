/**
 * `npm run bench:serve -- --kafka DIR`: `serve` beside Apache Kafka, three nodes each, in turn.
 * Kafka's own ProducerPerformance writes with acks=all, kcat reads. The first round warms both up;
 * of the others the best counts. `latency.py` measures from producer to consumer, and `--latency`
 * measures only that. Needs Java, kcat, Python's confluent-kafka, and 3 GB in the temporary folder a
 * round.
 *
 * `--share` measures Java's share consumers instead. The best of `--passes` over one topic counts.
 * On two cores, Apache's brokers are still warming up after the default of five.
 */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { assert } from '../src/base/assert.ts';
import { getOrCreate } from '../src/base/collections.ts';
import { findKafka, withClusters } from '../tools/differential/side-by-side.ts';
import { costOf } from './cost.ts';
import { type BenchRow, print } from './row.ts';

/** `target` is what ours is to have of Apache's number. */
interface Measure extends Omit<BenchRow, 'value'> {
  readonly take: (broker: string, topic: string) => Promise<number>;
}

const { values } = parseArgs({
  options: {
    kafka: { type: 'string' },
    latency: { type: 'boolean' },
    share: { type: 'boolean' },
    passes: { type: 'string', default: '5' },
  },
});
if (!/^[1-9]\d*$/.test(values.passes)) throw new Error('--passes: use a whole number from 1');
const { jars, version } = findKafka(values.kafka);
const run = promisify(execFile);
const rounds = values.share ? 1 : 3;
const [small, large] = [1_000_000, 300_000];

const shared: Measure = {
  name: 'share consumers, 100 B, delivered and accepted',
  unit: 'records/s',
  target: 0.8,
  async take(broker, topic) {
    const count = 500_000;
    await produce(broker, topic, count, 100);
    const program = ['-cp', join(jars, '*'), join(import.meta.dirname, 'ShareConsumers.java')];
    return Number(
      (await run('java', [...program, broker, topic, String(count), values.passes])).stdout,
    );
  },
};

const measures: readonly Measure[] = [
  {
    name: 'produce, 100 B',
    unit: 'records/s',
    target: 2,
    take: (broker, topic) => produce(broker, topic, small, 100),
  },
  {
    name: 'produce, 1 KB',
    unit: 'records/s',
    target: 1.5,
    take: (broker, topic) => produce(broker, topic, large, 1000),
  },
  { name: 'consume both', unit: 'records/s', target: 1, take: consume },
  ...(['p50', 'p99'] as const).map((percentile, at) => ({
    name: `latency at 500 records/s, ${percentile}`,
    unit: 'ms',
    target: 1,
    atMost: true,
    take: async (broker: string, topic: string) => (await latency(broker, topic))[at]!,
  })),
];

async function tool(name: string, flags: string): Promise<string> {
  const java = ['-cp', join(jars, '*'), `org.apache.kafka.tools.${name}`];
  return (await run('java', [...java, ...flags.split(' ')])).stdout;
}

async function produce(broker: string, topic: string, count: number, bytes: number) {
  const load = `--num-records ${count} --record-size ${bytes} --throughput -1`;
  const settings = `--producer-props acks=all bootstrap.servers=${broker}`;
  const said = await tool('ProducerPerformance', `--topic ${topic} ${load} ${settings}`);
  const [, sent, perSecond] = /(\d+) records sent, (\S+) .* ms 99th/.exec(said) ?? [];
  assert(Number(sent) === count, `all records are sent: ${said}`);
  return Number(perSecond);
}

const latencies = new Map<string, Promise<number[]>>();

/** The p50 and the p99, of one run for each broker and topic. */
const latency = (broker: string, topic: string): Promise<number[]> =>
  getOrCreate(latencies, `${broker} ${topic}`, async () => {
    const { stdout } = await run('python3', [
      join(import.meta.dirname, 'latency.py'),
      broker,
      topic,
    ]);
    return stdout.split(' ').map(Number);
  });

async function consume(broker: string, topic: string): Promise<number> {
  const count = small + large;
  // With its own bounds librdkafka rests for a second whenever a broker is faster than its reader.
  const queue = '-X queued.min.messages=10000000 -X queued.max.messages.kbytes=2000000';
  const flags = `-C -q -b ${broker} -t ${topic} -o beginning -c ${count} -f . ${queue}`;
  const { wallS } = await costOf(() => run('kcat', flags.split(' '), { maxBuffer: count }));
  return count / wallS;
}

function rowsOf(measure: Measure, taken: readonly (readonly number[])[]): BenchRow[] {
  const { atMost, name, unit } = measure;
  const [apache, ours] = taken.map((all) => (atMost ? Math.min : Math.max)(...all.slice(-2)));
  return [
    { name: `${name}: Apache`, value: apache!, unit },
    { name: `${name}: ours`, value: ours!, unit },
    { ...measure, value: ours! / apache!, unit: '×' },
  ];
}

await withClusters({ jars, javaOptions: [] }, async (partners) => {
  const brokers = partners.map(({ cluster }) => `127.0.0.1:${cluster.ports[0]}`);
  const wanted = values.share
    ? [shared]
    : measures.filter(({ unit }) => !values.latency || unit === 'ms');
  const all = wanted.map((measure) => ({ measure, taken: brokers.map((): number[] => []) }));
  for (let round = 0; round < rounds; round++) {
    const topic = `round-${round}`;
    const shape = `--topic ${topic} --partitions 6 --replication-factor 3`;
    for (const [at, broker] of brokers.entries()) {
      await tool('TopicCommand', `--bootstrap-server ${broker} --create ${shape}`);
      for (const { measure, taken } of all) taken[at]!.push(await measure.take(broker, topic));
    }
  }
  print(
    `Beside Apache Kafka ${version}`,
    all.flatMap(({ measure, taken }) => rowsOf(measure, taken)),
  );
});
