import { type Join, type JoinType, joinStreams, joinStreamTable } from '../operators/join.ts';
import { isNull } from '../operators/operator.ts';
import {
  type Flow,
  flowOf,
  repartition,
  step,
  withoutNullKeys,
  withSerdes,
  write,
} from './flow.ts';
import { KGroupedStream } from './grouped.ts';
import { addJoin, type Joined, type Joiner, joinMethod } from './joins.ts';
import { sameFormat } from './keys.ts';
import type { Serde } from './serdes.ts';
import { baseTable, joinable, KTable, type StreamFactory } from './table.ts';
import { checkName, checkOptions, synchronous, TopologyError } from './validate.ts';
import { JoinWindows } from './windows.ts';

/** The serdes of a topic. */
export interface Produced<K, V> {
  readonly key?: Serde<K>;
  readonly value?: Serde<V>;
}

/** The name and the serdes of a repartition topic. */
export interface Grouped<K, V> extends Produced<K, V> {
  readonly name?: string;
}

type Predicate<K, V> = (key: K, value: V) => boolean;

const newKeys = { keys: {}, isRekeyed: true };
const newValues = { value: undefined };
const streamOf: StreamFactory = (flow) => new KStream(flow);

/** An unbounded sequence of records. */
export class KStream<K, V> {
  readonly #flow: Flow;

  constructor(flow: Flow) {
    this.#flow = flow;
  }

  filter(predicate: Predicate<K, V>): KStream<K, V> {
    const test = synchronous('filter', predicate);
    return this.#expand((key, value) => (test(key, value) ? [[key, value]] : []));
  }

  filterNot(predicate: Predicate<K, V>): KStream<K, V> {
    const test = synchronous('filterNot', predicate);
    return this.filter((key, value) => !test(key, value));
  }

  map<L, W>(mapper: (key: K, value: V) => readonly [L, W]): KStream<L, W> {
    const map = synchronous('map', mapper);
    return this.flatMap((key, value) => [map(key, value)]);
  }

  mapValues<W>(mapper: (value: V, key: K) => W): KStream<K, W> {
    const map = synchronous('mapValues', mapper);
    return this.#expand((key, value) => [[key, map(value, key)]], newValues);
  }

  flatMap<L, W>(mapper: (key: K, value: V) => Iterable<readonly [L, W]>): KStream<L, W> {
    return this.#expand(synchronous('flatMap', mapper), { ...newKeys, ...newValues });
  }

  flatMapValues<W>(mapper: (value: V, key: K) => Iterable<W>): KStream<K, W> {
    const map = synchronous('flatMapValues', mapper);
    return this.#expand((key, value) => [...map(value, key)].map((each) => [key, each]), newValues);
  }

  /** After a change of the key, the next grouping, join or `toTable` repartitions the records. */
  selectKey<L>(selector: (key: K, value: V) => L): KStream<L, V> {
    const select = synchronous('selectKey', selector);
    return this.#expand((key, value) => [[select(key, value), value]], newKeys);
  }

  /** The action runs again when a record is reprocessed, even with exactly-once. */
  peek(action: (key: K, value: V) => void): KStream<K, V> {
    const act = synchronous('peek', action);
    return this.filter((key, value) => {
      act(key, value);
      return true;
    });
  }

  /** Returns a stream for each predicate. A record goes to the first one that accepts it. */
  branch<P extends Predicate<K, V>[]>(...predicates: P): { [I in keyof P]: KStream<K, V> } {
    if (predicates.length === 0) throw new TopologyError('branch() needs at least one predicate.');
    const tests = predicates.map((predicate) => synchronous('branch', predicate));
    const routed = this.#expand((key, value) => [
      [key, { value, branch: tests.findIndex((test) => test(key, value)) }],
    ]);
    return tests.map((_, at) =>
      routed.#expand<K, V>((key, { value, branch }) => (branch === at ? [[key, value]] : [])),
    ) as { [I in keyof P]: KStream<K, V> };
  }

  merge(other: KStream<K, V>): KStream<K, V> {
    if (!(other instanceof KStream)) throw new TopologyError('merge() needs another stream.');
    const [a, b] = [this.#flow, other.#flow];
    const hasSameKeys = sameFormat(a.keys, b.keys);
    return new KStream({
      graph: a.graph,
      node: a.graph.add({ parents: [a.node, b.node], operator: (_, emit) => [emit, emit] }),
      keys: hasSameKeys ? a.keys : a.keys.inner && b.keys.inner ? { inner: {} } : {},
      value: a.value === b.value ? a.value : undefined,
      isRekeyed: a.isRekeyed || b.isRekeyed || !hasSameKeys,
    });
  }

  to(topic: string, options: Produced<K, V> = {}): void {
    checkName('The topic of to()', topic);
    checkOptions('to', options, ['key', 'value']);
    write(withSerdes(this.#flow, options), { name: topic, isInternal: false });
  }

  /** Sends the records through an internal topic that is partitioned by key. */
  repartition(options: Grouped<K, V> = {}): KStream<K, V> {
    checkOptions('repartition', options, ['name', 'key', 'value']);
    const flow: Flow = step(withSerdes(this.#flow, options), (emit, context) => {
      const keepsNullKeys = flow.graph.feedsOuterJoin(flow.node);
      return (key, value, timestamp, headers) =>
        isNull(key) && !keepsNullKeys
          ? context.dropped('null-key')
          : emit(key, value, timestamp, headers);
    });
    return new KStream(repartition(flow, 'stream', options.name));
  }

  toTable(options?: Grouped<K, V>): KTable<K, V> {
    const flow = withoutNullKeys(this.#byKey('toTable', 'table', options), true);
    return new KTable(baseTable(flow), streamOf);
  }

  groupByKey(options?: Grouped<K, V>): KGroupedStream<K, V> {
    const flow = this.#byKey('groupByKey', 'group', options);
    return new KGroupedStream({ flow, stream: streamOf });
  }

  groupBy<L>(selector: (key: K, value: V) => L, options?: Grouped<L, V>): KGroupedStream<L, V> {
    const flow = this.selectKey(synchronous('groupBy', selector)).#byKey(
      'groupBy',
      'group',
      options,
    );
    return new KGroupedStream({ flow, stream: streamOf });
  }

  /**
   * Joins each record with the current row of a table. With another stream, the third argument is a
   * `JoinWindows`. Both inputs need the same partitioning. The joiner of `leftJoin` and `outerJoin`
   * gets null for a missing side.
   */
  join<W, R>(
    table: KTable<K, W>,
    joiner: Joiner<K, V, W, R>,
    options?: Joined<K, V, W>,
  ): KStream<K, R>;
  join<W, R>(
    stream: KStream<K, W>,
    joiner: Joiner<K, V, W, R>,
    windows: JoinWindows,
    options?: Joined<K, V, W>,
  ): KStream<K, R>;
  join<R>(other: unknown, joiner: unknown, third?: object, options?: object): KStream<K, R> {
    return this.#join('inner', other, joiner, third, options);
  }

  leftJoin<W, R>(
    table: KTable<K, W>,
    joiner: Joiner<K, V, W | null, R>,
    options?: Joined<K, V, W>,
  ): KStream<K, R>;
  leftJoin<W, R>(
    stream: KStream<K, W>,
    joiner: Joiner<K, V, W | null, R>,
    windows: JoinWindows,
    options?: Joined<K, V, W>,
  ): KStream<K, R>;
  leftJoin<R>(other: unknown, joiner: unknown, third?: object, options?: object): KStream<K, R> {
    return this.#join('left', other, joiner, third, options);
  }

  outerJoin<W, R>(
    stream: KStream<K, W>,
    joiner: Joiner<K, V | null, W | null, R>,
    windows: JoinWindows,
    options?: Joined<K, V, W>,
  ): KStream<K, R> {
    return this.#join('outer', stream, joiner, windows, options);
  }

  #join<R>(
    type: JoinType,
    other: unknown,
    joiner: unknown,
    third?: object,
    options?: object,
  ): KStream<K, R> {
    if (other instanceof KStream && third instanceof JoinWindows) {
      const create = (join: Join) => joinStreams(join, third);
      if (type !== 'inner') this.#flow.graph.markOuterJoin(this.#flow.node, other.#flow.node);
      return new KStream(addJoin(type, [this.#flow, other.#flow], joiner, create, options));
    }
    if (other instanceof KTable && type !== 'outer' && !(third instanceof JoinWindows)) {
      const table = step(joinable(other[flowOf]), (emit) => emit, true);
      const create = (join: Join) => joinStreamTable(join, other[flowOf].pending);
      if (type !== 'inner') this.#flow.graph.markOuterJoin(this.#flow.node);
      return new KStream(addJoin(type, [this.#flow, table], joiner, create, third));
    }
    const orTable = type === 'outer' ? '' : ' or (table, joiner)';
    throw new TopologyError(
      `${joinMethod(type)}() of a stream takes (stream, joiner, JoinWindows)${orTable}.`,
    );
  }

  #byKey(method: string, kind: string, options: Grouped<K, V> = {}): Flow {
    checkOptions(method, options, ['name', 'key', 'value']);
    const flow = withSerdes(this.#flow, options);
    return flow.isRekeyed ? repartition(withoutNullKeys(flow), kind, options.name) : flow;
  }

  #expand<L, W>(
    mapper: (key: K, value: V) => Iterable<readonly [L, W]>,
    changes: Partial<Flow> = {},
  ): KStream<L, W> {
    const flow = step(this.#flow, (emit) => (key, value, timestamp, headers) => {
      for (const pair of mapper(key as K, value as V)) {
        if (!Array.isArray(pair) || pair.length !== 2) {
          throw new TypeError(
            'map() must return [key, value], and flatMap() a list of such pairs.',
          );
        }
        emit(pair[0], pair[1], timestamp, headers);
      }
    });
    return new KStream({ ...flow, ...changes });
  }
}
