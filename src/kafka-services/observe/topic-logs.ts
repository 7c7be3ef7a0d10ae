/**
 * The records of each partition, with the request that wrote each one. Which batches a log holds
 * comes from the checkers' model of its leader, so reading here costs no virtual time, and records
 * that retention or compaction removed are still known.
 */
import { appendTo, getOrCreate, prefixLength } from '../../base/collections.ts';
import type { Micros, Offset, Uuid } from '../../base/ids.ts';
import type { LogObservation } from '../../kafka/observation.ts';
import type { ClusterView } from '../../kafka-suite/model/cluster-view.ts';
import { topicOf } from '../../kafka-suite/model/incarnations.ts';
import type { ClusterLogs } from '../../kafka-suite/model/partition-logs.ts';
import type { BatchFact } from '../../kafka-suite/model/replica-log.ts';
import type { WriteFate } from '../steps.ts';
import { Contents } from './contents.ts';
import type { ProduceEvent, RecordContent } from './observed.ts';

export interface LoggedRecord {
  readonly content: RecordContent;
  readonly offset: Offset;
  readonly write: ProduceEvent;
}

/** A snapshot of a partition, as a reader of its leader would see it. */
export interface PartitionLog {
  readonly partition: string;
  /** Committed records, in offset order. */
  readonly records: readonly LoggedRecord[];
  /** The offset after the last record that a read_committed consumer can read now. */
  readonly readableEnd: Offset;
  /** Records below this offset were deleted. */
  readonly start: Offset;
  /** Where the oldest open transaction begins; Infinity if there is none. */
  readonly firstOpen: Offset;
  fateOf(write: ProduceEvent): WriteFate;
}

/** The first record at or after this offset. */
export const recordFrom = (
  records: PartitionLog['records'],
  least: Offset,
): LoggedRecord | undefined => records[prefixLength(records, ({ offset }) => offset < least)];

interface Appended {
  readonly write: ProduceEvent;
  readonly records: readonly LoggedRecord[];
}

/** What a partition's batches hold, in offset order. */
interface Reading {
  readonly facts: readonly BatchFact[];
  readonly kept: readonly { offset: Offset; write: ProduceEvent; fate: WriteFate }[];
  readonly records: readonly LoggedRecord[];
}

type BatchAppended = Extract<LogObservation, { kind: 'batch-appended' }>;

/** A leader appends one batch at an offset in each of its epochs. */
const keyOf = ({ baseOffset, leaderEpoch }: BatchFact): string => `${baseOffset}/${leaderEpoch}`;

export class TopicLogs {
  readonly contents = new Contents();
  readonly #logs: ClusterLogs;
  readonly #view: ClusterView;
  /** Batches that a broker has received and not appended, by broker and partition. */
  readonly #pending = new Map<string, { write: ProduceEvent; crc: number }[]>();
  readonly #appended = new Map<string, Map<string, Appended>>();
  /** By partition and offset. Leaders of different epochs can each have a record there. */
  readonly #byOffset = new Map<string, LoggedRecord[]>();
  readonly #wereAppended = new Set<ProduceEvent>();
  /** By partition, the last reading that later batches cannot change. */
  readonly #settled = new Map<string, Reading>();
  readonly #createdUs = new Map<string, Micros>();

  constructor(logs: ClusterLogs, view: ClusterView) {
    this.#logs = logs;
    this.#view = view;
  }

  received(write: ProduceEvent, crc: number): void {
    const key = `${write.broker} ${write.partition}`;
    appendTo(this.#pending, key, { write, crc });
  }

  responded(write: ProduceEvent): void {
    const pending = this.#pending.get(`${write.broker} ${write.partition}`) ?? [];
    const at = pending.findLastIndex((one) => one.write === write);
    if (at >= 0) pending.splice(at, 1);
  }

  /** `stored` returns the bytes that the broker has just written to its disk, if they are known. */
  appended(batch: BatchAppended, stored: () => Uint8Array | null = () => null): void {
    const { incarnations } = this.#logs;
    const partition = incarnations.nameOfPartition(batch.partition, batch.topicId);
    const pending = this.#pending.get(`${batch.node} ${partition}`);
    const isMarker = (batch.inTransaction ?? 'records') !== 'records';
    if (pending === undefined || isMarker) return;
    const known = getOrCreate(this.#appended, partition, () => new Map<string, Appended>());
    if (known.has(keyOf(batch))) return;
    // A broker changes the checksum when it recompresses a batch or sets its timestamps.
    const count = batch.lastOffset - batch.baseOffset + 1;
    const exact = pending.findLastIndex(({ crc }) => crc === batch.crc);
    const at = exact >= 0 ? exact : pending.findLastIndex(({ write }) => write.count === count);
    if (at < 0) return;
    const { write } = pending.splice(at, 1)[0]!;
    write.offset = batch.baseOffset;
    this.#wereAppended.add(write);
    this.contents.share(write.records, stored);
    const records = write.records.map((content, nth) => {
      return { content, offset: batch.baseOffset + nth, write };
    });
    known.set(keyOf(batch), { write, records });
    for (const record of records) {
      const place = `${partition} ${record.offset}`;
      this.#byOffset.set(place, [...(this.#byOffset.get(place) ?? []), record]);
    }
  }

  /** A node has applied a state of the partition. The first one creates it. */
  committed(state: { partition: string; topicId: Uuid }, atUs: Micros): void {
    const partition = this.#logs.incarnations.nameOfPartition(state.partition, state.topicId);
    if (!this.#createdUs.has(partition)) this.#createdUs.set(partition, atUs);
  }

  createdUs(partition: string): Micros {
    return this.#createdUs.get(partition) ?? 0;
  }

  /** Records below this offset had been deleted by then. */
  startAt(partition: string, atUs: Micros): Offset {
    return this.#logs.find(partition)?.deletedBelowAt(atUs) ?? 0;
  }

  endOf(partition: string): Offset {
    return this.#logs.find(partition)?.committed.end ?? 0;
  }

  /** The record that was written with this value at this offset. */
  find(partition: string, offset: Offset, value: Uint8Array | null): LoggedRecord | undefined {
    const isIt = ({ content: { valueBytes } }: LoggedRecord): boolean =>
      valueBytes && value ? Buffer.compare(valueBytes, value) === 0 : valueBytes === value;
    return this.#byOffset.get(`${partition} ${offset}`)?.findLast(isIt);
  }

  /** False for a batch that the broker rejected, or acknowledged as a retry of another. */
  wasAppended(write: ProduceEvent): boolean {
    return this.#wereAppended.has(write);
  }

  /** The partitions that a topic has now. */
  partitionsOf(topic: string): string[] {
    const { incarnations } = this.#logs;
    return [...this.#view.partitions.values()]
      .filter(({ partition }) => topicOf(partition) === topic)
      .map(({ partition, topicId }) => incarnations.nameOfPartition(partition, topicId));
  }

  /** It processes only the batches that are new, unless the log was truncated or has moved. */
  read(partition: string): PartitionLog {
    const known = this.#appended.get(partition);
    const facts = this.#batchesOf(partition);
    const last = this.#settled.get(partition);
    const before = last?.facts.every((one, at) => one === facts[at]) ? last : undefined;
    const outcomes = new Map<number, WriteFate>();
    const added: (Appended & Reading['kept'][number])[] = [];
    let isSettled = true;
    let firstOpen = Number.POSITIVE_INFINITY;
    // Backwards, because the marker that decides a batch comes after it.
    for (const fact of facts.slice(before?.facts.length).reverse()) {
      const { inTransaction = null, producerId = -1 } = fact;
      if (inTransaction !== null && inTransaction !== 'records') {
        outcomes.set(producerId, inTransaction === 'commit' ? 'committed' : 'aborted');
        continue;
      }
      const fate = inTransaction === null ? 'committed' : (outcomes.get(producerId) ?? 'open');
      if (fate === 'open') firstOpen = fact.baseOffset;
      const appended = known?.get(keyOf(fact));
      if (appended !== undefined) added.push({ offset: fact.baseOffset, fate, ...appended });
      isSettled &&= appended !== undefined && fate !== 'open';
    }
    const committed = added.reverse().filter(({ fate }) => fate === 'committed');
    const kept = (before?.kept ?? []).concat(added);
    const records = (before?.records ?? []).concat(committed.flatMap((batch) => batch.records));
    if (isSettled) this.#settled.set(partition, { facts: facts.slice(), kept, records });
    const readableEnd = (records.findLast(({ offset }) => offset < firstOpen)?.offset ?? -1) + 1;
    const start = this.#logs.find(partition)?.deletedBelow ?? 0;
    const fateOf = (write: ProduceEvent): WriteFate => {
      if (write.offset < 0) return 'not-stored';
      const there = kept[prefixLength(kept, ({ offset }) => offset < write.offset)];
      const isThere = there?.offset === write.offset && haveSameRecords(there.write, write);
      return isThere ? there.fate : 'lost';
    };
    return { partition, records, readableEnd, start, firstOpen, fateOf };
  }

  #batchesOf(partition: string): readonly BatchFact[] {
    const logs = this.#logs.find(partition);
    if (logs === undefined) return [];
    const leader = this.#view.partitions.get(logs.plainName)?.leader ?? -1;
    const replica = logs.isDeleted ? undefined : logs.replicas.get(leader);
    if (replica === undefined) return logs.committed.batches;
    const removedBelow = Math.max(logs.deletedBelow, logs.compactedBelow);
    const held = ({ lastOffset }: BatchFact): boolean =>
      lastOffset >= removedBelow && lastOffset < replica.highWatermark;
    const removed = logs.committed.batches.filter(({ lastOffset }) => lastOffset < removedBelow);
    return removed.concat(replica.batches.filter(held));
  }
}

/** A retry may have other timestamps than the batch that was appended. */
const haveSameRecords = (one: ProduceEvent, other: ProduceEvent): boolean =>
  one === other ||
  (one.count === other.count &&
    one.records.every(
      ({ key, value }, at) => key === other.records[at]?.key && value === other.records[at].value,
    ));
