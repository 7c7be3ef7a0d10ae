import {
  aggregate,
  aggregateSessions,
  aggregateTimeWindows,
  type Fold,
} from '../operators/aggregate.ts';
import type { Flow } from './flow.ts';
import { keyCodec } from './keys.ts';
import { codecOf, type Serde } from './serdes.ts';
import { baseTable, KTable, type StreamFactory } from './table.ts';
import { checkFunctions, checkOptions, TopologyError } from './validate.ts';
import { SessionWindows, TimeWindows, type Windowed } from './windows.ts';

/** The name of an aggregation's store, and the serde of its values. */
export interface Materialized<V> {
  readonly name?: string;
  readonly value?: Serde<V>;
}

/** When a windowed aggregation emits a result. */
export type EmitStrategy = 'on-window-update' | 'on-window-close';

type Aggregator<K, V, A> = (key: K, value: V, aggregate: A) => A;

interface Grouping {
  readonly flow: Flow;
  readonly stream: StreamFactory;
  readonly windows?: TimeWindows | SessionWindows;
  readonly emitsOnClose?: boolean;
}

/** `R` is the key of the results. */
class Aggregations<K, V, R> {
  protected readonly grouping: Grouping;

  constructor(grouping: Grouping) {
    this.grouping = grouping;
  }

  count(options?: Materialized<number>): KTable<R, number> {
    return this.#fold(
      'count',
      total(() => 1),
      options,
    );
  }

  sum(select: (value: V) => number, options?: Materialized<number>): KTable<R, number> {
    return this.#fold('sum', total(finite('sum', select)), options);
  }

  average(
    select: (value: V) => number,
    options: { readonly name?: string } = {},
  ): KTable<R, number> {
    checkOptions('average', options, ['name']);
    const amount = finite('average', select);
    const fold: Fold<K, V, [sum: number, count: number]> = {
      initial: () => [0, 0],
      add: (_, value, [sum, count]) => [sum + amount(value), count + 1],
      merge: (_, a, b) => [a[0] + b[0], a[1] + b[1]],
      result: ([sum, count]) => sum / count,
    };
    return this.#fold('average', fold, options);
  }

  /** Returning null deletes the aggregate. */
  reduce(reducer: (aggregate: V, value: V) => V | null, options?: Materialized<V>): KTable<R, V> {
    checkFunctions('reduce', reducer);
    const fold: Fold<K, V, V | null> = {
      initial: () => null,
      add: (_, value, state) => (state === null ? value : reducer(state, value)),
      merge: (_, a, b) => (a === null ? b : reducer(a, b as V)),
    };
    return this.#fold('reduce', fold, options, this.grouping.flow.value);
  }

  aggregate<A>(initial: () => A, add: Aggregator<K, V, A>, options?: Materialized<A>): KTable<R, A>;
  /** Session windows also need a function that merges the aggregates of two sessions. */
  aggregate<A>(
    initial: () => A,
    add: Aggregator<K, V, A>,
    merge: Aggregator<K, A, A>,
    options?: Materialized<A>,
  ): KTable<R, A>;
  aggregate<A>(
    initial: () => A,
    add: Aggregator<K, V, A>,
    third?: Aggregator<K, A, A> | Materialized<A>,
    options?: Materialized<A>,
  ): KTable<R, A> {
    checkFunctions('aggregate', initial, add);
    if ((typeof third === 'function') !== this.grouping.windows instanceof SessionWindows) {
      throw new TopologyError(
        'aggregate() takes a merger, (key, a, b) => merged, as its third argument for session windows, and only for them.',
      );
    }
    return typeof third === 'function'
      ? this.#fold('aggregate', { initial, add, merge: third }, options)
      : this.#fold('aggregate', { initial, add }, third);
  }

  #fold<A>(
    method: string,
    fold: Fold,
    options: Materialized<A> = {},
    inherited?: Serde<unknown>,
  ): KTable<R, A> {
    checkOptions(method, options, ['name', 'value']);
    const { flow, stream, windows, emitsOnClose = false } = this.grouping;
    const store = flow.graph.name(method, options.name);
    const value = options.value ?? inherited;
    const spec = { store, keys: keyCodec(flow.keys), values: codecOf(value), fold, emitsOnClose };
    const operator = !windows
      ? aggregate(spec)
      : windows instanceof TimeWindows
        ? aggregateTimeWindows(spec, windows)
        : aggregateSessions(spec, windows);
    const node = flow.graph.add({ parents: [flow.node], store, operator });
    const keys = windows ? { inner: flow.keys } : flow.keys;
    return new KTable(baseTable({ ...flow, node, keys, value }), stream);
  }
}

/** A stream that is partitioned by key and ready to be aggregated. */
export class KGroupedStream<K, V> extends Aggregations<K, V, K> {
  /** Aggregates by window. The results have the key `{ key, start, end }`. */
  windowedBy(windows: TimeWindows | SessionWindows): WindowedKStream<K, V> {
    if (!(windows instanceof TimeWindows || windows instanceof SessionWindows)) {
      throw new TopologyError('windowedBy() needs TimeWindows or SessionWindows.');
    }
    return new WindowedKStream({ ...this.grouping, windows });
  }
}

/** A grouped stream that is aggregated by key and window. */
export class WindowedKStream<K, V> extends Aggregations<K, V, Windowed<K>> {
  /** `'on-window-close'` emits each window once. By default, every update is emitted. */
  emitStrategy(strategy: EmitStrategy): WindowedKStream<K, V> {
    if (strategy !== 'on-window-update' && strategy !== 'on-window-close') {
      throw new TopologyError('emitStrategy() needs "on-window-update" or "on-window-close".');
    }
    return new WindowedKStream({ ...this.grouping, emitsOnClose: strategy === 'on-window-close' });
  }
}

function total<V>(amount: (value: V) => number): Fold<unknown, V, number> {
  return {
    initial: () => 0,
    add: (_, value, sum) => sum + amount(value),
    merge: (_, a, b) => a + b,
  };
}

function finite<V>(method: string, select: (value: V) => number): (value: V) => number {
  checkFunctions(method, select);
  return (value) => {
    const amount = select(value);
    if (Number.isFinite(amount)) return amount;
    const actual = typeof amount === 'number' ? amount : typeof amount;
    throw new TypeError(`The function of ${method}() must return a finite number, not ${actual}.`);
  };
}
