/**
 * Verifies a replica's files and state after a restart or truncation, by reading its disk. It does
 * not verify a topic after its deletion.
 */

import type { Offset } from '../../../base/ids.ts';
import { atRisk, skipped } from '../../../base/mark.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import type { ClusterLogs } from '../../model/partition-logs.ts';
import {
  type BatchFact,
  type FormerLog,
  type ReplicaLog,
  sameBatch,
} from '../../model/replica-log.ts';
import type { SeenOf } from '../../model/seen.ts';
import type { StoredLog } from '../../model/stored/storage.ts';
import type { Invariant, Proof, Report } from '../contract.ts';
import { batchEvidence, eventEvidence } from '../evidence.ts';
import { filesUnreadable, ifDamaged } from './excuses.ts';
import {
  epochsAsWritten,
  flushedSurvives,
  highWatermarkRestarts,
  producersAsWritten,
  readAsWritten,
  recoveredAsWritten,
  transactionsAsWritten,
} from './properties.ts';
import { type WrongBytes, wrongBytes } from './wrong-bytes.ts';
import { forgottenBatches, wrongEpochs, wrongProducer } from './wrong-knowledge.ts';
import { wrongTransaction } from './wrong-transactions.ts';

type OfReplica = SeenOf<
  | 'log-read'
  | 'log-opened'
  | 'log-truncated'
  | 'high-watermark-restored'
  | 'high-watermark-stored'
  | 'producers-expired'
>;

/**
 * What a replica has after its process or its machine went down: `flushed-survives` and
 * `high-watermark-restarts`; after a cut as well: `recovered-as-written`, `epochs-as-written`,
 * `producers-as-written`, `transactions-as-written`; and `read-as-written` for what it reads all
 * the time. The files are read from the disks themselves.
 */
export function recoveryInvariant(logs: ClusterLogs, report: Report): Invariant {
  const ofReplica =
    <S extends OfReplica>(look: (replica: ReplicaLog, seen: S) => void) =>
    (seen: S): void => {
      const { node, topicId, partition } = seen.observation;
      const known = logs.partition(partition, topicId);
      // The files of a deleted topic may go at any time, and a lost removal brings them back.
      if (!known.isDeleted) look(known.replica(node), seen);
    };
  return {
    on: {
      'log-read': ofReplica((replica, seen) => checkRead(logs, replica, seen, report)),
      'log-opened': ofReplica((replica, seen) => checkOpening(logs, replica, seen, report)),
      'log-truncated': ofReplica((replica, seen) => checkCut(logs, replica, seen, report)),
      'high-watermark-restored': ofReplica((replica, seen) => checkMark(replica, seen, report)),
      'high-watermark-stored': ofReplica((replica, seen) => {
        replica.storeHighWatermark(seen.observation.highWatermark);
        // One that was under way when the replica was removed is told late.
        if (replica.checkpoint !== null) replica.checkpoint = seen;
      }),
      'producers-expired': ofReplica((replica, { observation }) => {
        replica.forgetsUntilMs = Math.max(replica.forgetsUntilMs, observation.untilMs);
      }),
    },
  };
}

function checkOpening(
  logs: ClusterLogs,
  replica: ReplicaLog,
  seen: SeenOf<'log-opened'>,
  report: Report,
): void {
  replica.checkpoint = seen;
  const { former, stored } = replica;
  if (former === null) return noCase;
  if (former.hasLost ? former.flushedEnd > former.start : former.end > former.start)
    atRisk(flushedSurvives);
  checkSurvival(replica, former, seen, report);
  if (stored === null) return skipped(recoveredAsWritten, filesUnreadable);
  if (stored.batches.length > 0) atRisk(recoveredAsWritten);
  const mayBe = former.hasLost ? (batch: BatchFact) => replica.wasCut(batch) : undefined;
  const wrong = wrongBytes(stored, former.batches, seen.observation, mayBe);
  if (wrong !== null) reportBytes(replica, seen, wrong, report);
  checkKnowledge(logs, replica, stored, seen, report);
}

/** The files after a cut, and what the log then says of them. */
function checkCut(
  logs: ClusterLogs,
  replica: ReplicaLog,
  seen: SeenOf<'log-truncated'>,
  report: Report,
): void {
  const { storage } = logs;
  const { node, partition: directory } = seen.observation;
  replica.noteDamage(storage);
  const stored = storage.logOf(node, directory);
  if (stored === null) return skipped(recoveredAsWritten, filesUnreadable);
  const wrong = wrongBytes(stored, replica.batches, replica);
  if (wrong !== null) reportBytes(replica, seen, wrong, report);
  checkKnowledge(logs, replica, stored, seen, report);
}

function checkSurvival(
  replica: ReplicaLog,
  former: FormerLog,
  seen: SeenOf<'log-opened'>,
  report: Report,
): void {
  const owed = former.hasLost ? former.flushedEnd : former.end;
  const offset = firstLost(replica, former, owed);
  if (offset === null) return holds;
  const { node, partition } = replica;
  const lost = former.batches.find((batch) => batch.baseOffset === offset);
  const about = { partition, node, offset, owed, end: replica.end, power: former.hasLost };
  report(flushedSurvives, {
    about,
    atUs: seen.atUs,
    excusedBy: ifDamaged(replica),
    partition,
    evidence: [
      eventEvidence(seen),
      ...(lost === undefined ? [] : [batchEvidence(node, lost, true)]),
    ],
  });
}

function firstLost(replica: ReplicaLog, former: FormerLog, owed: Offset): Offset | null {
  if (owed <= former.start) return null;
  if (replica.start > former.start) return former.start;
  // Both are in order: one walk beside the other.
  let at = 0;
  for (const batch of former.batches) {
    if (batch.lastOffset < former.start) continue; // no case
    if (batch.lastOffset >= owed) break;
    if (at === 0) at = replica.indexOf(batch.baseOffset);
    while ((replica.batch(at)?.lastOffset ?? Infinity) < batch.baseOffset) at++;
    const standing = replica.batch(at);
    if (standing !== undefined && sameBatch(standing, batch)) continue; // holds
    // A compaction that was not durable yet is undone by the same loss.
    const covers = standing !== undefined && standing.baseOffset <= batch.baseOffset;
    if (!former.hasLost || !covers || !replica.wasCut(standing)) return batch.baseOffset;
  }
  return replica.end < owed ? replica.end : null;
}

function checkKnowledge(
  logs: ClusterLogs,
  replica: ReplicaLog,
  { batches }: StoredLog,
  seen: SeenOf<'log-opened'> | SeenOf<'log-truncated'>,
  report: Report,
): void {
  const { node, partition } = replica;
  const { knowledge, topicId } = seen.observation;
  replica.forgetsUntilMs = Math.max(replica.forgetsUntilMs, knowledge.forgetsUntilMs);
  const evidence: Proof = [eventEvidence(seen)];
  const common = { atUs: seen.atUs, partition, evidence, excusedBy: ifDamaged(replica) };
  if (batches.length > 0) {
    atRisk(epochsAsWritten);
    atRisk(producersAsWritten);
  }
  const epochs = wrongEpochs(knowledge, batches, replica.start);
  if (epochs !== null)
    report(epochsAsWritten, { about: { partition, node, ...epochs }, ...common });
  const { forgetsUntilMs, start } = replica;
  const compactedBelow = Math.max(
    start,
    logs.partition(seen.observation.partition, topicId).compactedBelow,
  );
  const producer =
    wrongProducer(knowledge.producers, batches, replica) ??
    forgottenBatches(knowledge, batches, { compactedBelow, forgetsUntilMs });
  if (producer !== null)
    report(producersAsWritten, { about: { partition, node, ...producer }, ...common });
  if (batches.some(({ inTransaction }) => inTransaction !== null)) atRisk(transactionsAsWritten);
  const transaction = wrongTransaction(knowledge, batches, start);
  if (transaction !== null)
    report(transactionsAsWritten, { about: { partition, node, ...transaction }, ...common });
}

function checkMark(
  replica: ReplicaLog,
  seen: SeenOf<'high-watermark-restored'>,
  report: Report,
): void {
  const { highWatermark } = seen.observation;
  const { node, partition, start, end, former, openedClean, storedHighWatermark } = replica;
  const within = (offset: Offset): Offset => Math.min(Math.max(offset, start), end);
  const least = within(openedClean ? (former?.highWatermark ?? 0) : storedHighWatermark);
  const most = openedClean ? least : end;
  replica.storedHighWatermark = Math.min(storedHighWatermark, end);
  replica.highWatermark = highWatermark;
  if (least > start) atRisk(highWatermarkRestarts);
  if (highWatermark >= least && highWatermark <= most) return holds;
  report(highWatermarkRestarts, {
    about: { partition, node, highWatermark, least, most },
    excusedBy: ifDamaged(replica),
    atUs: seen.atUs,
    partition,
    evidence: [eventEvidence(seen)],
  });
}

function checkRead(
  { storage }: ClusterLogs,
  replica: ReplicaLog,
  seen: SeenOf<'log-read'>,
  report: Report,
): void {
  const { node, partition } = replica;
  const { from: offset, baseOffset: found, crc } = seen.observation;
  const standing = replica.batch(replica.indexOf(offset));
  atRisk(readAsWritten);
  if (standing?.baseOffset === found && standing.crc === crc) return holds;
  replica.noteDamage(storage);
  report(readAsWritten, {
    excusedBy: ifDamaged(replica),
    about: { partition, node, offset, found, standing: standing?.baseOffset ?? -1 },
    atUs: seen.atUs,
    partition,
    evidence: [batchEvidence(node, standing ?? null, true), eventEvidence(seen)],
  });
}

function reportBytes(
  replica: ReplicaLog,
  seen: SeenOf<'log-opened'> | SeenOf<'log-truncated'>,
  { offset, problem, own, found }: WrongBytes,
  report: Report,
): void {
  const { node, partition } = replica;
  report(recoveredAsWritten, {
    excusedBy: ifDamaged(replica),
    about: { partition, node, offset, problem },
    atUs: seen.atUs,
    partition,
    evidence: [batchEvidence(node, own, true), batchEvidence(node, found), eventEvidence(seen)],
  });
}
