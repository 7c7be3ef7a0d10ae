import type { RawRecord, TaskContext, TopicName } from '../contract.ts';
import { type Emit, isNull } from '../operators/operator.ts';
import type { Graph, Node } from './graph.ts';
import { type KeyFormat, keyBytes, partitionBytes } from './keys.ts';
import { type Serde, Serdes } from './serdes.ts';

/** The untyped state behind a KStream or a KTable. */
export interface Flow {
  readonly graph: Graph;
  readonly node: Node;
  readonly keys: KeyFormat;
  readonly value: Serde<unknown> | undefined;
  /** Whether records may be in another partition than their key belongs to. */
  readonly isRekeyed: boolean;
}

export const flowOf: unique symbol = Symbol('flow');

/** Adds a stateless operator. */
export function step(
  flow: Flow,
  create: (emit: Emit, context: TaskContext) => Emit,
  isTable = false,
): Flow {
  const operator: Node['operator'] = (context, emit) => [create(emit, context)];
  return { ...flow, node: flow.graph.add({ parents: [flow.node], operator, isTable }) };
}

export const withoutNullKeys = (flow: Flow, isTable = false): Flow =>
  step(
    flow,
    (emit, context) => (key, value, timestamp, headers) =>
      isNull(key) ? context.dropped('null-key') : emit(key, value, timestamp, headers),
    isTable,
  );

export const withSerdes = (
  flow: Flow,
  { key, value }: { key?: Serde<unknown> | undefined; value?: Serde<unknown> | undefined },
): Flow => ({
  ...flow,
  keys: key ? { ...flow.keys, serde: key } : flow.keys,
  value: value ?? flow.value,
});

export function read<K, V>(
  graph: Graph,
  topic: TopicName,
  keys: Serde<K>,
  values: Serde<V>,
  eventTime?: (value: V, key: K) => number,
): Node {
  const decode = (record: RawRecord) => {
    const key = record.key && keys.deserialize(record.key);
    const value = record.value && values.deserialize(record.value);
    const timestamp = eventTime && !isNull(value) ? eventTime(value, key as K) : record.timestamp;
    if (!Number.isSafeInteger(timestamp) || timestamp < 0) {
      const actual = typeof timestamp === 'number' ? timestamp : `of type ${typeof timestamp}`;
      throw new RangeError(
        `The event time is ${actual}. The "timestamp" option must return whole milliseconds since 1970.`,
      );
    }
    return { key, value, timestamp, headers: record.headers };
  };
  return graph.add({ parents: [], source: { topic, decode }, operator: (_, emit) => [emit] });
}

export function write(flow: Flow, sink: TopicName, written: KeyFormat = flow.keys): void {
  const { keys, value: values = Serdes.json() } = flow;
  const hasPartitionKey = keys.inner !== undefined || written.serde !== keys.serde;
  const operator: Node['operator'] = (context) => [
    (key, value, timestamp, headers) => {
      const record = {
        key: isNull(key) ? null : keyBytes(written, key),
        value: isNull(value) ? null : values.serialize(value),
        timestamp,
        headers,
      };
      context.send(
        sink,
        record,
        hasPartitionKey && record.key ? partitionBytes(keys, key) : undefined,
      );
    },
  ];
  flow.graph.add({ parents: [flow.node], sink, operator });
}

/** Keys without a serde travel as JSON, which keeps their type, to the partition `to` would use. */
export function repartition(flow: Flow, kind: string, name: string | undefined): Flow {
  const topic = { name: flow.graph.name(kind, name, '-repartition'), isInternal: true };
  const serde = flow.keys.serde ?? Serdes.json();
  write(flow, topic, { serde });
  const node = read(flow.graph, topic, serde, flow.value ?? Serdes.json());
  return { ...flow, node, isRekeyed: false };
}
