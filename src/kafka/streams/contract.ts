/**
 * The boundary between a topology and its driver. A topology is pure and synchronous: it has no
 * clock, no randomness and no I/O, and everything that must survive a restart is in its stores.
 */
import type { RecordHeader } from '../client/produce/producer-types.ts';

export interface Topology {
  /** Upstream ones come first. No topic is a source of two of them. */
  readonly subtopologies: readonly Subtopology[];
}

export interface TopicName {
  /** The driver creates an internal topic, as `<applicationId>-<name>`. */
  readonly name: string;
  readonly isInternal: boolean;
}

/** Operators that are connected without a topic between them. It runs as one task per partition. */
export interface Subtopology {
  /** Of records with equal timestamps, that of the earlier source is processed first. */
  readonly sources: readonly Source[];
  readonly sinks: readonly TopicName[];
  /** Each group lists sources, by index, that need equal partition counts. */
  readonly copartitioned: readonly (readonly number[])[];
  /** Unique within the topology. Each has the topic `<applicationId>-<name>-changelog`. */
  readonly stores: readonly string[];
  /** Called when the stores are restored. */
  createProcessor(context: TaskContext): Processor;
}

export interface RawRecord {
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly timestamp: number;
  readonly headers: readonly RecordHeader[];
}

export interface DecodedRecord {
  readonly key: unknown;
  readonly value: unknown;
  /** Event time, in milliseconds since 1970. */
  readonly timestamp: number;
  readonly headers: readonly RecordHeader[];
}

export interface Source {
  readonly topic: TopicName;
  /** Throws if the key, the value or the event time cannot be read. */
  decode(record: RawRecord): DecodedRecord;
}

export interface Processor {
  /** `source` is an index into `sources`. An exception stops the application. */
  process(source: number, record: DecodedRecord): void;
}

/** Keys and values are text. The order of `entries` is not defined. */
export interface Store {
  get(key: string): string | undefined;
  set(key: string, value: string): void;
  delete(key: string): void;
  entries(): Iterable<readonly [string, string]>;
}

export type DropReason = 'late' | 'null-key' | 'null-value' | 'undecodable';

export interface TaskContext {
  store(name: string): Store;
  /** The partition is chosen by `partitionKey`, or else by the record's key. */
  send(topic: TopicName, record: RawRecord, partitionKey?: Uint8Array): void;
  /** Called for each record that an operator ignores. */
  dropped(reason: DropReason): void;
}
