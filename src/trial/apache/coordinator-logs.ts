/** Reports the groups, offsets and transactions in the committed batches of internal topics. */

import { appendTo, getOrCreate } from '../../base/collections.ts';
import type { Offset, ProducerId } from '../../base/ids.ts';
import { type ObservedBy, observedOf } from '../../kafka/group/observed.ts';
import { decodeGroupRecord } from '../../kafka/group/records.ts';
import { offsetsTopic, transactionsTopic } from '../../kafka/metadata/internal-topics.ts';
import type { Coordinated, Observation, Observe } from '../../kafka/observation.ts';
import { producerId } from '../../kafka/records/batch.ts';
import { partInTransaction } from '../../kafka/records/control.ts';
import { readRecords } from '../../kafka/records/reader.ts';
import { decodeTransactionRecord } from '../../kafka/transaction/records.ts';
import type { Fetched } from '../../kafka-suite/model/groups/fetched.ts';
import { topicOf } from '../../kafka-suite/model/incarnations.ts';
import type { StoredBatch } from './log-tail.ts';

type Commit = Extract<Observation, { kind: 'offset-committed' }>;
export type CommitOf = Pick<Fetched, 'group' | 'partition' | 'offset'>;

const keyOf = ({ group, partition }: CommitOf): string => `${partition} ${group}`;
const expired = { status: 'Dead', producerId: -1, producerEpoch: -1, partitions: [] } as const;

export class CoordinatorLogs {
  readonly #names: ObservedBy;
  readonly #observe: Observe;
  /**
   * Every in-sync replica has these, but a coordinator learns that later, and returns the previous
   * offset until then. So a commit counts from the first response that shows it.
   */
  readonly #unconfirmed = new Map<string, Commit[]>();
  readonly #confirmed = new Map<string, Commit>();
  readonly #inTransaction = new Map<`${string} ${ProducerId}`, Commit[]>();
  /** By partition and key, the newest record that was reported. */
  readonly #newest = new Map<string, Map<string, Observation & Coordinated>>();
  readonly #timedOut = new WeakSet<StoredBatch>();

  constructor(names: ObservedBy, observe: Observe) {
    this.#names = names;
    this.#observe = observe;
  }

  /**
   * A leader has appended the last of `batches`. A transaction coordinator writes one record of an
   * id at a time. So an earlier one that cannot be committed yet has timed out, and has no effect.
   */
  appended(batches: readonly StoredBatch[], possible: Offset, partition: string): void {
    if (topicOf(partition) !== transactionsTopic) return;
    const idOf = ({ bytes }: StoredBatch): string => String([...readRecords(bytes)][0]?.key);
    const last = batches.at(-1)!;
    for (let at = batches.length - 2; at >= 0 && batches[at]!.baseOffset >= possible; at--) {
      const one = batches[at]!;
      if (one.leaderEpoch === last.leaderEpoch && idOf(one) === idOf(last)) this.#timedOut.add(one);
    }
  }

  replicated(batch: StoredBatch, by: Coordinated): void {
    const topic = topicOf(by.coordinator);
    if (topic === offsetsTopic) this.#ofGroups(batch, by);
    if (topic === transactionsTopic) this.#ofTransactions(batch, by);
  }

  /** A node has become the leader of this partition, whose batches below `end` are committed. */
  loaded(by: Coordinated, end: Offset): void {
    const all = [...(this.#newest.get(by.coordinator)?.values() ?? [])];
    for (const one of all)
      if (!('at' in one)) this.#observe({ ...one, ...by });
      else if (one.at < end) this.#observe({ ...one, ...by, found: true } as Observation);
    if (topicOf(by.coordinator) === offsetsTopic)
      this.#observe({ kind: 'groups-loaded', ...by, end, groups: Math.sign(end) });
  }

  /** A coordinator has acknowledged this commit. */
  acknowledged(commit: CommitOf, memberId: string, generation: number): void {
    const waiting = this.#unconfirmed.get(keyOf(commit)) ?? [];
    const at = waiting.findIndex(({ offset }) => offset === commit.offset);
    if (at >= 0) waiting[at] = { ...waiting[at]!, memberId, generation };
    for (const one of waiting.splice(0, at + 1)) this.#confirm(one);
  }

  /** A coordinator has returned this offset. */
  returned(commit: CommitOf): void {
    if ((this.#confirmed.get(keyOf(commit))?.offset ?? -1) !== commit.offset)
      this.acknowledged(commit, unknownMember, -1);
  }

  #report(key: string, observation: Observation & Coordinated): void {
    const newest = getOrCreate(this.#newest, observation.coordinator, () => new Map());
    newest.delete(key);
    newest.set(key, observation);
    this.#observe(observation);
  }

  #confirm(commit: Commit): void {
    this.#confirmed.set(keyOf(commit), commit);
    this.#report(keyOf(commit), commit);
  }

  #ofGroups({ bytes, baseOffset }: StoredBatch, by: Coordinated): void {
    const part = partInTransaction(bytes, 0);
    const transaction = `${by.coordinator} ${producerId(bytes)}` as const;
    if (part === 'commit')
      // Until the coordinator knows of the marker, it tells a consumer that the offset is unstable.
      for (const one of this.#inTransaction.get(transaction) ?? [])
        this.#confirm({ ...one, ...by, at: baseOffset, stagedAt: one.at });
    if (part === 'commit' || part === 'abort') return void this.#inTransaction.delete(transaction);
    for (const { key, value, offset: at } of readRecords(bytes)) {
      const record = decodeGroupRecord(key!, value);
      const told = record && observedOf(record, null, this.#names);
      if (told === null) continue;
      const kept = { ...told, ...by, at, group: record!.group, found: false };
      if (kept.kind === 'offset-committed' && part !== null)
        this.#observe({
          kind: 'offset-staged',
          ...by,
          at,
          group: kept.group,
          partition: kept.partition,
        });
      if (kept.kind !== 'offset-committed') this.#report(key!.join(), kept);
      else if (part === null)
        appendTo(this.#unconfirmed, keyOf(kept), { ...kept, memberId: unknownMember });
      else appendTo(this.#inTransaction, transaction, { ...kept, memberId: unknownMember });
    }
  }

  #ofTransactions(batch: StoredBatch, by: Coordinated): void {
    for (const { key, value } of readRecords(batch.bytes)) {
      const record = decodeTransactionRecord(key!, value);
      if (record === null) continue;
      const { status, producerId, producerEpoch, partitions, ...stored } = record.value ?? expired;
      if (status === 'Ongoing' && this.#timedOut.has(batch)) continue;
      this.#report(record.transactionalId, {
        kind: 'transaction',
        ...by,
        transactionalId: record.transactionalId,
        status,
        producerId,
        producerEpoch,
        partitions: partitions.map(({ topic, index }) => `${topic}-${index}`),
        ...('timeoutMs' in stored && { stored }),
      });
    }
  }
}

/** The log does not say who committed. An empty id would mean an administrator. */
const unknownMember = '?';
