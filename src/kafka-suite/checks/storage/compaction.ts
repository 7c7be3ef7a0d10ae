/**
 * Verifies that compaction removes exactly what it may, by reading the files before and after. It
 * does not verify a damaged replica, whose records cannot be read.
 */

import type { Offset, ProducerId, WallMs } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import * as batch from '../../../kafka/records/batch.ts';
import { readRecords } from '../../../kafka/records/reader.ts';
import type { ClusterLogs, PartitionLogs } from '../../model/partition-logs.ts';
import type { ReplicaLog } from '../../model/replica-log.ts';
import type { ClusterEvent, SeenOf } from '../../model/seen.ts';
import { type CommittedRecord, recordFact } from '../../model/stored/committed-keys.ts';
import type { Invariant, Report } from '../contract.ts';
import { eventEvidence } from '../evidence.ts';
import { compactionAlreadyStarted } from './excuses.ts';
import { compactionComplete, compactionSafe } from './properties.ts';

/** One compaction of one replica, as far as it has come. */
interface Pass {
  /** Offsets of the records that this replica has below `to`. */
  readonly present: ReadonlySet<Offset>;
  /** Of each key the newest offset below `to` that this replica has. */
  readonly newest: ReadonlyMap<string, Offset>;
  /** Where each producer's last batch ended. */
  readonly lastOf: ReadonlyMap<ProducerId, Offset>;
  /** Until when marks of deletion stay, where an earlier compaction has said so; by offset. */
  readonly horizons: ReadonlyMap<Offset, WallMs>;
  /** So long records stay that no compaction of this replica has come to before. */
  readonly lag: { readonly from: Offset; readonly ms: number };
}

/**
 * `compaction-safe`: what a compaction takes away is committed, old enough, and replaced by a later
 * record of its key or a mark of deletion that is past its horizon; what it leaves is as it was.
 * `compaction-complete`: it leaves nothing that has no reason to stay. Both are read from the
 * files, before and after.
 */
export function compactionInvariant(logs: ClusterLogs, report: Report): Invariant {
  const passes = new WeakMap<ReplicaLog, Pass>();
  /** Replicas whose cleanup policy has included `compact` since their last compaction began. */
  const selectable = new WeakSet<ReplicaLog>();
  return {
    on: {
      'settings-used': ({ observation: { node, partition, topicId, by } }) => {
        if (by !== 'log') return noCase;
        const replica = logs.partition(partition, topicId).replica(node);
        if (compacts(replica)) selectable.add(replica);
      },
      'log-compacting': (seen) => {
        const { node, partition, topicId, to } = seen.observation;
        const known = logs.partition(partition, topicId);
        checkBound(known, seen, report);
        const replica = known.replica(node);
        if (!compacts(replica)) reportPolicy(known, seen, selectable.delete(replica), report);
        replica.noteDamage(logs.storage);
        if (!skips(known, replica)) learn(logs, known, replica);
        // What replaces a record may be among those that nobody has looked at yet.
        if (replica.isDamaged || known.keys.end < to) passes.delete(replica);
        else passes.set(replica, begin(logs, known, node, to));
      },
      'log-compacted': (seen) => {
        const { node, partition, topicId } = seen.observation;
        const known = logs.partition(partition, topicId);
        const replica = known.replica(node);
        replica.noteDamage(logs.storage);
        const pass = passes.get(replica);
        if (known.isDeleted) return noCase;
        if (replica.isDamaged || pass === undefined) noteGone(logs, known, seen);
        else new Look(logs, known, replica, pass, seen, report).check();
      },
    },
  };
}

const compacts = ({ settings }: ReplicaLog): boolean =>
  settings?.cleanupPolicy.includes('compact') ?? true;

function reportPolicy(
  { partition }: PartitionLogs,
  seen: SeenOf<'log-compacting'>,
  wasSelectable: boolean,
  report: Report,
): void {
  const { node, to } = seen.observation;
  report(compactionSafe, {
    about: { partition, node, offset: to - 1, problem: 'is in a topic that is not compacted' },
    atUs: seen.atUs,
    partition,
    evidence: [eventEvidence(seen)],
    excusedBy: wasSelectable ? compactionAlreadyStarted : null,
  });
}

function checkBound(known: PartitionLogs, seen: SeenOf<'log-compacting'>, report: Report): void {
  const { node, to } = seen.observation;
  const { partition, committed, isDeleted } = known;
  if (to <= committed.end || isDeleted) return holds;
  report(compactionSafe, {
    about: { partition, node, offset: committed.end, problem: 'is not committed' },
    atUs: seen.atUs,
    partition,
    evidence: [eventEvidence(seen)],
  });
}

/** It has deleted what comes next, and another replica still has that. */
function skips({ keys, replicas }: PartitionLogs, replica: ReplicaLog): boolean {
  const has = ({ end, start }: ReplicaLog): boolean => start <= keys.end && end > keys.end;
  return replica.start > keys.end && [...replicas.values()].some(has);
}

/** Learns from the files what is committed, while nothing of it is gone. */
function learn({ storage }: ClusterLogs, known: PartitionLogs, replica: ReplicaLog): void {
  const { committed, keys, plainName } = known;
  // The end of a former leader's log may be what nobody committed.
  const differing = known.firstDifference(replica, committed.end);
  const learnable = differing?.committed.baseOffset ?? committed.end;
  let isSure = true;
  storage.eachBatch(replica.node, plainName, (bytes, position) => {
    const offset = batch.baseOffset(bytes, position);
    const isNew = offset >= keys.end && batch.lastOffset(bytes, position) < learnable;
    const isAhead = offset >= learnable && differing === null && !replica.isDamaged;
    if (isAhead && batch.isControl(bytes, position)) keys.decide(bytes, position);
    if (!isSure || !isNew) return noCase;
    // Of a damaged one only as far as all is without doubt as it was.
    if (replica.isDamaged)
      isSure =
        offset <= Math.max(keys.end, replica.start) && isAsCommitted(committed, bytes, position);
    if (isSure) keys.learn(bytes, position);
  });
}

function isAsCommitted(committed: ReplicaLog, bytes: Uint8Array, position: number): boolean {
  const standing = committed.batchAt(batch.baseOffset(bytes, position));
  return standing?.crc === batch.crc(bytes, position) && batch.hasValidCrc(bytes, position);
}

function begin(logs: ClusterLogs, known: PartitionLogs, node: number, to: Offset): Pass {
  const { keys, plainName } = known;
  const lastOf = new Map<ProducerId, Offset>();
  const present = new Set<Offset>();
  const newest = new Map<string, Offset>();
  const horizons = new Map<Offset, WallMs>();
  logs.storage.eachBatch(node, plainName, (bytes, position) => {
    const end = batch.lastOffset(bytes, position) + 1;
    const horizon = batch.deleteHorizon(bytes, position);
    if (end <= to && !batch.isControl(bytes, position))
      for (const { offset, value } of readRecords(bytes, position).map(recordFact)) {
        present.add(offset);
        if (value === null && horizon !== null) horizons.set(offset, horizon);
      }
    if (batch.hasProducerId(bytes, position) && !batch.isControl(bytes, position))
      lastOf.set(batch.producerId(bytes, position), end - 1);
  });
  // Only what is known to be committed: a marker may stand behind all that is known, and nobody has
  // looked at what was deleted early.
  for (const { key, offset } of keys.between(0, to))
    if (present.has(offset)) newest.set(key, offset);
  const { compactedTo, settings } = known.replica(node);
  const lag = { from: compactedTo, ms: settings?.minCompactionLagMs ?? 0 };
  return { present, newest, lastOf, horizons, lag };
}

/** What a damaged replica does is not checked; whoever reads it misses what it has left out. */
function noteGone(
  { storage }: ClusterLogs,
  { keys, plainName }: PartitionLogs,
  { atUs, observation: { from, node, to } }: SeenOf<'log-compacted'>,
): void {
  const left = new Set<Offset>();
  const visit = (bytes: Uint8Array, position: number): void => {
    if (batch.isControl(bytes, position)) return noCase;
    for (const { offset } of readRecords(bytes, position)) left.add(offset);
  };
  storage.eachBatch(node, plainName, visit, { from, to });
  for (const record of keys.between(from, to)) {
    const mayGo = record.value === null || keys.isReplaced(record);
    if (mayGo && !left.has(record.offset)) keys.goes(record.offset, atUs);
  }
  // Of what nobody has looked at before, none can be told from a record that had to stay.
  for (let offset = Math.max(from, keys.end); offset < to; offset++)
    if (!left.has(offset)) keys.goes(offset, atUs);
}

/** At what one step of a compaction has left. */
class Look {
  readonly #logs: ClusterLogs;
  readonly #known: PartitionLogs;
  readonly #replica: ReplicaLog;
  readonly #pass: Pass;
  readonly #seen: SeenOf<'log-compacted'>;
  readonly #report: Report;
  readonly #left = new Map<Offset, CommittedRecord>();

  constructor(
    logs: ClusterLogs,
    known: PartitionLogs,
    replica: ReplicaLog,
    pass: Pass,
    seen: SeenOf<'log-compacted'>,
    report: Report,
  ) {
    this.#logs = logs;
    this.#known = known;
    this.#replica = replica;
    this.#pass = pass;
    this.#seen = seen;
    this.#report = report;
  }

  check(): void {
    const { node, from, to } = this.#seen.observation;
    const { keys, plainName } = this.#known;
    const visit = (bytes: Uint8Array, position: number): void => this.#take(bytes, position);
    this.#logs.storage.eachBatch(node, plainName, visit, { from, to });
    for (const record of keys.between(Math.max(from, this.#replica.start), to)) {
      const left = this.#left.get(record.offset);
      if (left === undefined) this.#checkGone(record);
      else if (left.key !== record.key || left.value !== record.value)
        this.#unsafe(record.offset, 'now holds a different record');
      else if (left.timestamp !== record.timestamp)
        this.#unsafe(record.offset, 'has a different timestamp');
    }
  }

  #take(bytes: Uint8Array, position: number): void {
    if (batch.isControl(bytes, position)) return noCase;
    const horizon = batch.deleteHorizon(bytes, position);
    const records = readRecords(bytes, position).map(recordFact);
    for (const record of records) {
      this.#left.set(record.offset, record);
      this.#checkLeft(record, horizon);
    }
    const last = batch.lastOffset(bytes, position);
    const producer = batch.producerId(bytes, position);
    const isLast = producer < 0 || (this.#pass.lastOf.get(producer) ?? last) === last;
    if (records.length === 0 && !isLast)
      this.#incomplete(last, 'is an empty batch, and not the last of its producer');
  }

  #checkGone(record: CommittedRecord): void {
    const { keys } = this.#known;
    const { offset, value } = record;
    if (keys.isGone(offset) || !this.#pass.present.has(offset)) return noCase;
    keys.goes(offset, this.#seen.atUs);
    atRisk(compactionSafe, this.#known);
    const { nowMs } = this.#seen.observation;
    const { from, ms } = this.#pass.lag;
    if (ms > 0 && offset >= from && nowMs - record.timestamp < ms)
      this.#unsafe(offset, 'is younger than min.compaction.lag.ms');
    if (keys.isReplaced(record)) return holds;
    if (value !== null) this.#unsafe(offset, 'was the last value of its key');
    else if (!(nowMs >= (this.#pass.horizons.get(offset) ?? Number.POSITIVE_INFINITY)))
      this.#unsafe(offset, 'is a tombstone that had not reached its delete horizon');
  }

  #checkLeft({ key, offset, value }: CommittedRecord, horizon: WallMs | null): void {
    atRisk(compactionComplete, this.#known);
    if (this.#known.keys.isAborted(offset)) this.#incomplete(offset, 'was never committed');
    else if ((this.#pass.newest.get(key) ?? -1) > offset)
      this.#incomplete(offset, 'is superseded by a later record with the same key');
    if (value !== null) return holds;
    const before = this.#pass.horizons.get(offset);
    if (before !== undefined && before !== horizon)
      this.#incomplete(offset, 'is a tombstone whose delete horizon was extended');
    else if (before !== undefined && before <= this.#seen.observation.nowMs)
      this.#incomplete(offset, 'is a tombstone past its delete horizon');
  }

  #unsafe(offset: Offset, problem: string): void {
    this.#report(compactionSafe, this.#finding(offset, problem));
  }

  #incomplete(offset: Offset, problem: string): void {
    this.#report(compactionComplete, this.#finding(offset, problem));
  }

  #finding(offset: Offset, problem: string) {
    const { partition } = this.#known;
    const { node } = this.#replica;
    const evidence = [eventEvidence(this.#seen as ClusterEvent)] as const;
    return {
      about: { partition, node, offset, problem },
      atUs: this.#seen.atUs,
      partition,
      evidence,
    };
  }
}
