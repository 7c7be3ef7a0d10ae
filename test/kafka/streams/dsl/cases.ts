/** The topologies of tools/streams/Reference.java. */
import {
  type EmitStrategy,
  JoinWindows,
  type KStream,
  Serdes,
  SessionWindows,
  StreamsBuilder,
  TimeWindows,
  type Windowed,
} from '../../../../src/kafka/streams/dsl/index.ts';
import { Task } from './task.ts';

type Case = (b: StreamsBuilder) => Pick<KStream<unknown, unknown>, 'map'>;

const strings = { value: Serdes.string };
const left = (b: StreamsBuilder) => b.stream('l', strings);
const right = (b: StreamsBuilder) => b.stream('r', strings);
const table = (b: StreamsBuilder, topic: string) => b.table(topic, strings);
const grouped = (b: StreamsBuilder) => left(b).groupByKey();
const pair = (l: unknown, r: unknown) => `${l}+${r}`;
const even = (_: string, value: string) => value !== null && Number(value) % 2 === 0;
const bucket = (_: string, value: string) => value && `k${Number(value) % 3}`;
const thousandths = (value: number) => Math.round(value * 1000);
const tumbling = TimeWindows.ofSizeAndGrace(10, 5);
const sessions = SessionWindows.ofInactivityGapAndGrace(4, 5);
const window = JoinWindows.ofTimeDifferenceAndGrace(4, 5);

const windowed = (name: string, emit: EmitStrategy): Record<string, Case> => ({
  [`tumbling-${name}`]: (b) =>
    grouped(b).windowedBy(tumbling).emitStrategy(emit).count().toStream(),
  [`hopping-${name}`]: (b) =>
    grouped(b).windowedBy(tumbling.advanceBy(4)).emitStrategy(emit).reduce(pair).toStream(),
  [`session-${name}`]: (b) =>
    grouped(b).windowedBy(sessions).emitStrategy(emit).reduce(pair).toStream(),
});

export const cases: Record<string, Case> = {
  filter: (b) => left(b).filter(even),
  filterNot: (b) => left(b).filterNot(even),
  map: (b) => left(b).map((k, v) => [v, k]),
  mapValues: (b) => left(b).mapValues(pair),
  flatMap: (b) =>
    left(b).flatMap((k, v) => [
      [k, v],
      [v, k],
    ]),
  flatMapValues: (b) => left(b).flatMapValues((v) => v?.split('') ?? []),
  selectKey: (b) =>
    left(b)
      .peek(() => {})
      .selectKey(bucket)
      .repartition(),
  merge: (b) => left(b).merge(right(b)),
  branch: (b) => {
    const [first, second] = left(b).branch(even, (k) => k === 'k0');
    return first.merge(second.mapValues((v) => `${v}!`));
  },
  table: (b) =>
    table(b, 'l')
      .filter(even)
      .mapValues((v) => `${v}!`)
      .toStream(),
  toTable: (b) => left(b).selectKey(bucket).toTable().filterNot(even).toStream(),
  count: (b) => grouped(b).count().toStream(),
  groupBy: (b) => left(b).groupBy(bucket).count().toStream(),
  sum: (b) => grouped(b).sum(Number).toStream(),
  average: (b) => grouped(b).average(Number).mapValues(thousandths).toStream(),
  reduce: (b) =>
    grouped(b)
      .reduce((x, y) => (even(x, y) ? null : pair(x, y)))
      .toStream(),
  aggregate: (b) =>
    grouped(b)
      .aggregate(
        () => 7,
        (_, v, a) => (a * 3 + Number(v)) % 997,
      )
      .toStream(),
  ...windowed('update', 'on-window-update'),
  ...windowed('close', 'on-window-close'),
  'session-average': (b) =>
    grouped(b).windowedBy(sessions).average(Number).mapValues(thousandths).toStream(),
  'session-count': (b) => grouped(b).windowedBy(sessions).count().toStream(),
  // Java passes null values to windowed aggregations. We drop them unless they are replaced.
  'tumbling-null-values': (b) =>
    left(b)
      .mapValues((v) => v ?? '')
      .groupByKey()
      .windowedBy(tumbling)
      .count()
      .toStream(),
  'stream-table-inner': (b) => left(b).join(table(b, 'r'), pair),
  'stream-table-left': (b) => left(b).leftJoin(table(b, 'r'), pair),
  'stream-table-rekeyed': (b) =>
    left(b).selectKey(bucket).join(right(b).groupByKey().count(), pair),
  'stream-stream-inner': (b) => left(b).join(right(b), pair, window),
  'stream-stream-left': (b) => left(b).leftJoin(right(b), pair, window),
  'stream-stream-outer': (b) => left(b).outerJoin(right(b), pair, window),
  'table-table-inner': (b) => table(b, 'l').join(table(b, 'r'), pair).toStream(),
  'table-table-left': (b) => table(b, 'l').leftJoin(table(b, 'r'), pair).toStream(),
  'table-table-outer': (b) => table(b, 'l').outerJoin(table(b, 'r'), pair).toStream(),
  'view-inner': (b) => {
    const t = table(b, 'l');
    return t
      .join(
        t.mapValues((v) => `x${v}`),
        pair,
      )
      .toStream();
  },
  'view-self': (b) => {
    const t = table(b, 'l');
    return t.outerJoin(t, pair).toStream();
  },
  'view-filters-inner': (b) => {
    const t = table(b, 'l');
    return t.filter(even).join(t.filterNot(even), pair).toStream();
  },
  'view-filters-left': (b) => {
    const t = table(b, 'l');
    return t.filter(even).leftJoin(t.filterNot(even), pair).toStream();
  },
  'view-filters-outer': (b) => {
    const t = table(b, 'l');
    return t.filter(even).outerJoin(t.filterNot(even), pair).toStream();
  },
  'view-of-join': (b) => {
    const t = table(b, 'l');
    return t.join(t.leftJoin(table(b, 'r'), pair), pair).toStream();
  },
  'view-stream': (b) => {
    const t = table(b, 'l');
    return t
      .toStream()
      .mapValues((v) => v)
      .join(
        t.mapValues((v) => `x${v}`),
        pair,
      );
  },
  'view-count': (b) => {
    const t = grouped(b).count();
    return t
      .join(
        t.mapValues((v) => `x${v}`),
        pair,
      )
      .toStream();
  },
  'two-tables-of-a-stream': (b) => {
    const s = left(b);
    return s.toTable().join(s.groupByKey().count(), pair).toStream();
  },
  'stream-own-count': (b) => {
    const s = left(b);
    return s.leftJoin(s.groupByKey().count(), pair);
  },
  'repartition-left': (b) =>
    left(b)
      .repartition()
      .mapValues((v) => v)
      .repartition()
      .leftJoin(table(b, 'r'), pair),
  'repartition-inner': (b) => left(b).repartition().selectKey(bucket).join(table(b, 'r'), pair),
};

function keyText(value: unknown): string {
  if (typeof value !== 'object' || value === null) return String(value);
  const { key, start, end } = value as Windowed<string>;
  return `${key}/${start}/${end}`;
}

/** Each input is `topic,key,value,timestamp`. */
export function runCase(name: string, inputs: readonly string[], restarts = false): Task {
  const builder = new StreamsBuilder();
  cases[name]!(builder)
    .map((key, value) => [keyText(key), String(value)])
    .to('out', strings);
  const task = new Task(builder.build());
  for (const input of inputs) {
    const [topic, key, value, time] = input
      .split(',')
      .map((part) => (part === 'null' ? null : part));
    task.pipe(topic!, key ?? null, value ?? null, Number(time));
    if (restarts) task.restart();
  }
  return task;
}
