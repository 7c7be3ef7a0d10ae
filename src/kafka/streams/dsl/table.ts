import { type Join, type JoinType, joinTables, pendingOfJoin } from '../operators/join.ts';
import { isNull } from '../operators/operator.ts';
import type { Pending, Row } from '../operators/pending.ts';
import { type Flow, flowOf, step } from './flow.ts';
import { addJoin, type Joined, type Joiner, joinMethod } from './joins.ts';
import type { KStream } from './stream.ts';
import { synchronous, TopologyError } from './validate.ts';

/** Passed down from KStream, whose module imports this one. */
export type StreamFactory = <K, V>(flow: Flow) => KStream<K, V>;

export interface TableFlow extends Flow {
  readonly pending: Pending;
  readonly isFiltered: boolean;
}

/** For a table that is not derived from others: one that is read, or an aggregation. */
export function baseTable(input: Flow): TableFlow {
  // Operators are synchronous, so only one task at a time passes on an update.
  let update: (Row & { readonly key: unknown }) | undefined;
  const flow = step(input, (emit) => (key, value, timestamp, headers) => {
    update = { key, value, timestamp };
    try {
      emit(key, value, timestamp, headers);
    } finally {
      update = undefined;
    }
  });
  return {
    ...flow,
    isFiltered: false,
    pending: (_, key) => (update?.key === key ? update : undefined),
  };
}

/** The latest value of each key. A null value deletes its key. */
export class KTable<K, V> {
  readonly [flowOf]: TableFlow;
  readonly #stream: StreamFactory;

  constructor(flow: TableFlow, stream: StreamFactory) {
    this[flowOf] = flow;
    this.#stream = stream;
  }

  /** Every update of the table. A deletion has the value null. */
  toStream(): KStream<K, V> {
    return this.#stream(this[flowOf]);
  }

  filter(predicate: (key: K, value: V) => boolean): KTable<K, V> {
    const test = synchronous('filter', predicate);
    return new KTable(
      { ...this.#map((value, key) => (test(key, value) ? value : null)), isFiltered: true },
      this.#stream,
    );
  }

  filterNot(predicate: (key: K, value: V) => boolean): KTable<K, V> {
    const test = synchronous('filterNot', predicate);
    return this.filter((key, value) => !test(key, value));
  }

  mapValues<R>(mapper: (value: V, key: K) => R): KTable<K, R> {
    const map = synchronous('mapValues', mapper);
    return new KTable({ ...this.#map(map), value: undefined }, this.#stream);
  }

  join<W, R>(
    other: KTable<K, W>,
    joiner: Joiner<K, V, W, R>,
    options?: Joined<K, V, W>,
  ): KTable<K, R> {
    return this.#join('inner', other, joiner, options);
  }

  leftJoin<W, R>(
    other: KTable<K, W>,
    joiner: Joiner<K, V, W | null, R>,
    options?: Joined<K, V, W>,
  ): KTable<K, R> {
    return this.#join('left', other, joiner, options);
  }

  outerJoin<W, R>(
    other: KTable<K, W>,
    joiner: Joiner<K, V | null, W | null, R>,
    options?: Joined<K, V, W>,
  ): KTable<K, R> {
    return this.#join('outer', other, joiner, options);
  }

  #map(mapper: (value: V, key: K) => unknown): TableFlow {
    const map = (value: unknown, key: unknown) =>
      isNull(value) ? null : mapper(value as V, key as K);
    const flow = step(
      this[flowOf],
      (emit) => (key, value, timestamp, headers) => emit(key, map(value, key), timestamp, headers),
    );
    const pending: Pending = (context, key) => {
      const row = this[flowOf].pending(context, key);
      return row && { ...row, value: map(row.value, key) };
    };
    return { ...flow, pending, isFiltered: this[flowOf].isFiltered };
  }

  #join<W, R>(
    type: JoinType,
    other: KTable<K, W>,
    joiner: unknown,
    options?: Joined<K, V, W>,
  ): KTable<K, R> {
    if (!(other instanceof KTable)) {
      throw new TopologyError(
        `${joinMethod(type)}() of a table needs another table. To join a stream, use stream.join(table).`,
      );
    }
    const inputs = [joinable(this[flowOf]), joinable(other[flowOf])] as const;
    const both = [this[flowOf].pending, other[flowOf].pending] as const;
    let pending!: Pending;
    const create = (join: Join) => {
      pending = pendingOfJoin(join, both);
      return joinTables(join, both, [this[flowOf].isFiltered, other[flowOf].isFiltered]);
    };
    const flow = addJoin(type, inputs, joiner, create, options);
    return new KTable({ ...flow, pending, isFiltered: false }, this.#stream);
  }
}

/** A join keeps a table's rows until they are deleted, which never happens to a window. */
export function joinable(table: Flow): Flow {
  if (!table.keys.inner) return table;
  throw new TopologyError(
    'A windowed table cannot be joined, because its rows would never expire. Join its toStream() with JoinWindows.',
  );
}
