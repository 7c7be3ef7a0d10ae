/**
 * The offsets of one group. Each partition has what was appended last and what was committed to the
 * log last: decisions go by the former, clients are told the latter, so that nobody reads an offset
 * that a failover could take back. What a transaction commits is staged until its marker comes.
 */
import { getOrCreate } from '../../base/collections.ts';
import type { Offset, ProducerId } from '../../base/ids.ts';
import type { Committer } from './committer.ts';
import type { CommittedOffset } from './records.ts';
import type { GroupRules } from './rules.ts';

/** Null where there is none. */
export interface OffsetEntry {
  readonly topic: string;
  readonly partition: number;
  latest: CommittedOffset | null;
  committed: CommittedOffset | null;
  /** Where in the log `latest` stands. */
  latestAt: Offset;
  /** Transactions that have set `latest` and whose marker is not committed yet. */
  ending: number;
}

/** An offset of a transaction that is open. */
export interface StagedOffset {
  readonly topic: string;
  readonly partition: number;
  readonly value: CommittedOffset;
  readonly at: Offset;
  readonly by: Committer | null;
}

export class GroupOffsets {
  readonly #topics = new Map<string, Map<number, OffsetEntry>>();
  readonly #staged = new Map<ProducerId, Map<string, StagedOffset>>();

  /** A record stands at `at` of the log. One that takes the offset away takes what is staged too. */
  apply(topic: string, partition: number, value: CommittedOffset | null, at: Offset): OffsetEntry {
    const partitions = getOrCreate(this.#topics, topic, () => new Map());
    const entry = getOrCreate(partitions, partition, () => ({
      topic,
      partition,
      latest: null,
      committed: null,
      latestAt: at,
      ending: 0,
    }));
    entry.latest = value;
    entry.latestAt = at;
    if (value === null) this.#unstage(topic, partition);
    return entry;
  }

  /** The record at `at` is committed. */
  commit(entry: OffsetEntry, value: CommittedOffset | null, at: Offset): void {
    entry.committed = value;
    if (value !== null || entry.latestAt !== at) return;
    const partitions = this.#topics.get(entry.topic);
    if (partitions?.get(entry.partition) !== entry) return;
    partitions.delete(entry.partition);
    if (partitions.size === 0) this.#topics.delete(entry.topic);
  }

  /** It counts once the transaction of this producer is committed. */
  stage(producer: ProducerId, offset: StagedOffset): void {
    const staged = getOrCreate(this.#staged, producer, () => new Map());
    staged.set(`${offset.topic}-${offset.partition}`, offset);
  }

  /** The transaction has ended: nothing of it is staged any more. What now takes effect. */
  end(producer: ProducerId, isCommit: boolean, rules: GroupRules): readonly StagedOffset[] {
    const staged = this.#staged.get(producer);
    this.#staged.delete(producer);
    if (!isCommit || staged === undefined) return [];
    return [...staged.values()].filter(({ at, partition, topic }) => {
      const standingAt = this.#topics.get(topic)?.get(partition)?.latestAt ?? -1;
      return rules.takesEffect({ stagedAt: at, standingAt });
    });
  }

  committed(topic: string, partition: number): CommittedOffset | null {
    return this.#topics.get(topic)?.get(partition)?.committed ?? null;
  }

  latest(topic: string, partition: number): CommittedOffset | null {
    return this.#topics.get(topic)?.get(partition)?.latest ?? null;
  }

  /** Whether a transaction may yet change what is committed. */
  isUnstable(topic: string, partition: number): boolean {
    if ((this.#topics.get(topic)?.get(partition)?.ending ?? 0) > 0) return true;
    return this.isStaged(topic, partition);
  }

  /** Whether an open transaction has set it. */
  isStaged(topic: string, partition: number): boolean {
    const key = `${topic}-${partition}`;
    for (const staged of this.#staged.values()) if (staged.has(key)) return true;
    return false;
  }

  get hasStaged(): boolean {
    return this.#staged.size > 0;
  }

  /** By topic, in the order in which they first came. */
  *entries(): Generator<OffsetEntry> {
    for (const partitions of this.#topics.values()) yield* partitions.values();
  }

  /** Of open transactions. */
  *stagedOffsets(): Generator<StagedOffset> {
    for (const staged of this.#staged.values()) yield* staged.values();
  }

  *committedTopics(): Generator<readonly [string, readonly OffsetEntry[]]> {
    for (const [topic, partitions] of this.#topics) {
      const known = [...partitions.values()].filter(({ committed }) => committed !== null);
      if (known.length > 0) yield [topic, known];
    }
  }

  /** Nothing is there, not even something whose end is not committed yet. */
  get isGone(): boolean {
    return this.#topics.size === 0 && this.#staged.size === 0;
  }

  #unstage(topic: string, partition: number): void {
    for (const [producer, staged] of this.#staged) {
      if (staged.delete(`${topic}-${partition}`) && staged.size === 0) {
        this.#staged.delete(producer);
      }
    }
  }
}
