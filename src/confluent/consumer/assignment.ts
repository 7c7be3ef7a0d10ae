/**
 * The partitions that the application has assigned, with their positions and stored offsets. In
 * librdkafka this is separate from the group's assignment, which only the rebalance callback (or its
 * default) carries over.
 */
import type { Consumer } from '../../kafka/client/consume/consumer.ts';
import type { ConsumedRecord } from '../../kafka/client/consume/consumer-types.ts';
import type { OffsetToCommit } from '../../kafka/client/group/offset-requests.ts';
import type { StartingPoints } from '../../kafka/client/group/starting-points.ts';
import {
  comparePartitions,
  keyOf,
  type TopicPartition,
} from '../../kafka/client/group/topic-partition.ts';
import { errorCode } from '../../kafka/protocol/errors.ts';
import type { Site } from '../bridge.ts';
import type { Session } from '../connection/session.ts';
import { codes } from '../errors.ts';
import { logicalOffsets, noOffset } from '../partitions.ts';

export interface Assigned extends TopicPartition {
  /** As given to `assign`. */
  readonly offset: number;
  /** False while the committed offset is looked up. */
  hasStarted: boolean;
  /** After the last record that the application got since the last seek. */
  position: OffsetToCommit | null;
  /** What the next commit without offsets takes. */
  stored: OffsetToCommit | null;
  storedAt: Site;
  committed: number;
  /** Where the end of the partition was last reported. */
  endReportedAt: number;
  /** The position of the last denied fetch. A denial is reported once. */
  deniedAt?: number | null;
}

export interface AssignmentParts {
  readonly session: Session;
  readonly reader: Consumer;
  readonly startingPoints: StartingPoints;
  /** Calls back when no commit is in flight. */
  readonly afterCommits: (callback: () => void) => void;
}

export class Assignment {
  readonly #parts: AssignmentParts;
  readonly #entries = new Map<string, Assigned>();
  /** A pause outlasts the assignment in which it began. */
  readonly #paused = new Set<string>();
  /** librdkafka has no state for the partitions of a topic that was never assigned. */
  readonly #everAssigned = new Set<string>();

  constructor(parts: AssignmentParts) {
    this.#parts = parts;
  }

  get all(): Assigned[] {
    return [...this.#entries.values()].sort(comparePartitions);
  }

  get(partition: TopicPartition): Assigned | undefined {
    return this.#entries.get(keyOf(partition));
  }

  add(partitions: readonly OffsetToCommit[]): void {
    const { session, reader, startingPoints, afterCommits } = this.#parts;
    const added = partitions.map(({ topic, partition, offset }): Assigned => {
      const nothing = { position: null, stored: null, storedAt: null };
      return {
        topic,
        partition,
        offset,
        hasStarted: false,
        ...nothing,
        committed: -1,
        endReportedAt: -1,
      };
    });
    for (const one of added) {
      this.#entries.set(keyOf(one), one);
      this.#everAssigned.add(one.topic);
      session.use(one.topic);
    }
    this.#reportMissing(added);
    this.#updateReader();
    reader.pause(added.filter((one) => this.#paused.has(keyOf(one))));
    startingPoints.add(added);
    for (const one of added)
      if (one.offset >= logicalOffsets.OFFSET_BEGINNING) this.#move(one, one);
    afterCommits(() => startingPoints.find(added));
  }

  remove(removed: readonly Assigned[]): void {
    for (const one of removed) this.#entries.delete(keyOf(one));
    this.#parts.startingPoints.remove(removed);
    this.#updateReader();
  }

  /** Returns librdkafka's error code, or 0. The stored offset stays. */
  seek(target: OffsetToCommit): number {
    const assigned = this.get(target);
    if (assigned === undefined) return this.#exists(target) ? codes.state : codes.unknownPartition;
    if (!assigned.hasStarted) return codes.state;
    if (target.offset < logicalOffsets.OFFSET_BEGINNING) return codes.invalidArgument;
    this.#move(assigned, target);
    return 0;
  }

  setPaused(partitions: readonly TopicPartition[], isPaused: boolean): void {
    for (const one of partitions) {
      if (!isPaused) this.#paused.delete(keyOf(one));
      else if (this.get(one) || this.#exists(one)) this.#paused.add(keyOf(one));
    }
    const assigned = partitions.filter((one) => this.get(one) !== undefined);
    const { reader } = this.#parts;
    // A pause discards what librdkafka has prefetched, including the end-of-partition event.
    for (const one of isPaused ? assigned : [])
      this.get(one)!.endReportedAt = reader.highWatermark(one.topic, one.partition);
    reader[isPaused ? 'pause' : 'resume'](assigned);
  }

  /** Fails only if none of the offsets could be stored. */
  store(offsets: readonly OffsetToCommit[], site: Site): number {
    const results = offsets.map((offset) => {
      const assigned = this.get(offset);
      const isKnown = this.#everAssigned.has(offset.topic) && this.#exists(offset);
      if (assigned === undefined) return isKnown ? codes.state : codes.unknownPartition;
      assigned.stored = offset.offset < 0 ? null : offset;
      assigned.storedAt = site;
      return 0;
    });
    return results.includes(0) ? 0 : (results.at(-1) ?? 0);
  }

  /** The next fetched record, which now counts as handed to the application. */
  take(site: Site): ConsumedRecord | null {
    const [record] = this.#parts.reader.poll(1);
    if (record !== undefined) {
      const { topic, partition, offset, leaderEpoch } = record;
      this.#advance(this.get(record)!, { topic, partition, offset: offset + 1, leaderEpoch }, site);
      return record;
    }
    // Transaction markers and aborted records move the position too.
    for (const one of this.#entries.values()) {
      const offset = this.#parts.reader.position(one.topic, one.partition) ?? -1;
      if (one.position !== null && offset > one.position.offset)
        this.#advance(one, { ...one.position, offset }, site);
    }
    return null;
  }

  /** A partition that has been read to its end since that was last reported. */
  atEnd(): OffsetToCommit | null {
    const { reader, session } = this.#parts;
    const readsCommitted = session.settings.global.values['isolation.level'] === 'read_committed';
    for (const { topic, partition, endReportedAt } of this.#entries.values()) {
      const offset = readsCommitted
        ? reader.bounds(topic, partition).lastStable
        : reader.highWatermark(topic, partition);
      const isNew = offset !== endReportedAt && !reader.isPaused(topic, partition);
      if (isNew && offset === reader.position(topic, partition))
        return { topic, partition, offset };
    }
    return null;
  }

  watermarks({ topic, partition }: TopicPartition): { lowOffset: number; highOffset: number } {
    const { reader } = this.#parts;
    const highOffset = this.get({ topic, partition }) ? reader.highWatermark(topic, partition) : -1;
    if (highOffset < 0) return { lowOffset: noOffset, highOffset: noOffset };
    return { lowOffset: reader.bounds(topic, partition).start, highOffset };
  }

  /** A topic that is still missing after the time for metadata to propagate is an error event. */
  #reportMissing(added: readonly Assigned[]): void {
    const { session } = this.#parts;
    const unknown = added.filter((one) => !this.#exists(one));
    if (unknown.length === 0) return;
    const missing = errorCode.unknownTopicOrPartition;
    session.bridge.timeout(
      session.settings.global.values['topic.metadata.propagation.max.ms'],
      () => {
        for (const one of unknown)
          if (this.get(one) === one && session.parts.cache.topicError(one.topic) === missing)
            session.reportError(missing);
      },
    );
  }

  #advance(assigned: Assigned, position: OffsetToCommit, site: Site): void {
    assigned.position = position;
    if (!this.#parts.session.settings.global.values['enable.auto.offset.store']) return;
    assigned.stored = position;
    assigned.storedAt = site;
  }

  #exists({ topic, partition }: TopicPartition): boolean {
    return this.#parts.session.parts.cache.partition(topic, partition) !== undefined;
  }

  #move(assigned: Assigned, { offset, leaderEpoch }: OffsetToCommit): void {
    const end = offset === logicalOffsets.OFFSET_END ? 'latest' : 'earliest';
    Object.assign(assigned, { hasStarted: true, position: null, endReportedAt: -1 });
    this.#parts.startingPoints.remove([assigned]);
    this.#parts.reader.seek(
      assigned.topic,
      assigned.partition,
      offset < 0 ? end : offset,
      leaderEpoch,
    );
  }

  #updateReader(): void {
    this.#parts.reader.assign(
      this.all.map(({ topic, partition }) => ({ topic, partition, waits: true })),
    );
  }
}
