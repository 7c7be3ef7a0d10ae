/**
 * Verifies that a replica deletes only committed records that retention or a client allows it to.
 * It does not verify that it deletes them on time, which `liveness/keeps-house.ts` does.
 */

import type { Offset, WallMs } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import type { TopicSettings } from '../../../kafka/config.ts';
import { shareStateTopic } from '../../../kafka/metadata/internal-topics.ts';
import { type Guarantees, topicGuarantees } from '../../config/guarantees.ts';
import {
  type ClusterLogs,
  metadataPartition,
  type PartitionLogs,
} from '../../model/partition-logs.ts';
import type { SeenOf } from '../../model/seen.ts';
import type { OffsetRange, StoredBatch } from '../../model/stored/storage.ts';
import type { Invariant, Report } from '../contract.ts';
import { eventEvidence } from '../evidence.ts';
import { ifDamaged } from './excuses.ts';
import { retentionSafe } from './properties.ts';

type Moved = SeenOf<'log-start-moved'>;

interface Owed {
  readonly guarantees: Guarantees;
  /** How much of `orders-0` clients have asked to be deleted so far. */
  readonly deletableBelow: (partition: string) => Offset;
}

/**
 * `retention-safe`: what a replica deletes is committed, and somebody has asked for that, or it is
 * too old or too much for the topic. The first replica that deletes a record answers for it: the
 * others may follow their leader.
 */
export function retentionInvariant(logs: ClusterLogs, owed: Owed, report: Report): Invariant {
  const goneBelow = new WeakMap<PartitionLogs, Offset>();
  /** Answers what no replica had deleted before. */
  const begins = (known: PartitionLogs, start: Offset): OffsetRange => {
    const from = goneBelow.get(known) ?? 0;
    goneBelow.set(known, Math.max(from, start));
    return { from, to: start };
  };
  return {
    on: {
      'log-opened': ({ observation: { partition, start, topicId } }) => {
        begins(logs.partition(partition, topicId), start);
      },
      'log-start-moved': (seen) => {
        const { node, start, topicId } = seen.observation;
        const known = logs.partition(seen.observation.partition, topicId);
        // What is committed of a topic that goes is followed no longer.
        if (known.isDeleted) return noCase;
        // Snapshots govern the metadata log; see `quorum/snapshots.ts`.
        if (known.plainName === metadataPartition) return noCase;
        if (start > 0) atRisk(retentionSafe, known);
        const range = begins(known, start);
        // A share coordinator deletes what its snapshots replace; `share/state.ts` checks that.
        const isPruned = known.plainName.startsWith(shareStateTopic);
        const asked = isPruned ? start : owed.deletableBelow(known.plainName);
        const certain = whyNeverDeletable(known, start, asked, owed.guarantees);
        const though = certain ?? whyNotDue(logs, known, range, asked, seen);
        if (though === null) return holds;
        const { partition } = known;
        report(retentionSafe, {
          about: { partition, node, start, though },
          atUs: seen.atUs,
          excusedBy: certain === null ? ifDamaged(known.replica(node)) : null,
          partition,
          evidence: [eventEvidence(seen)],
        });
      },
    },
  };
}

/** Why the records below `to` must stay, whatever the files hold; null if nothing says so. */
function whyNeverDeletable(
  { committed, partition }: PartitionLogs,
  to: Offset,
  asked: Offset,
  guarantees: Guarantees,
): string | null {
  if (to > committed.end) return `only offsets below ${committed.end} are committed`;
  const keepsAll = to > asked && topicGuarantees(guarantees, partition)?.keepsAll === true;
  return keepsAll ? 'its topic has unlimited retention' : null;
}

/** The same by the replica's current settings and its files, which are still there. */
function whyNotDue(
  { storage }: ClusterLogs,
  known: PartitionLogs,
  { from, to }: OffsetRange,
  asked: Offset,
  { observation: { node, nowMs } }: Moved,
): string | null {
  const { plainName } = known;
  const replica = known.replica(node);
  if (to <= asked || to <= from || replica.settings === null) return null;
  replica.noteDamage(storage);
  const batches = storage.logOf(node, plainName)?.batches ?? [];
  return notDue(batches, { from: Math.max(from, asked), to }, replica.settings, nowMs);
}

/** Of the last batch in the range that is neither too old nor has enough behind it. */
function notDue(
  batches: readonly StoredBatch[],
  { from, to }: OffsetRange,
  { cleanupPolicy, retentionBytes, retentionMs }: TopicSettings,
  nowMs: WallMs,
): string | null {
  const deletes = cleanupPolicy.includes('delete');
  let bytesBehind = 0;
  for (const { isEmpty, lastOffset, maxTimestamp, size } of batches.toReversed()) {
    const isExcess = retentionBytes >= 0 && bytesBehind >= retentionBytes;
    if (lastOffset < from || (deletes && isExcess)) return null;
    const ageMs = nowMs - maxTimestamp;
    const isOld = retentionMs >= 0 && ageMs > retentionMs;
    if (lastOffset < to && !isEmpty && !(deletes && isOld))
      return `offset ${lastOffset} is ${ageMs} ms old and is followed by ${bytesBehind} bytes`;
    bytesBehind += size;
  }
  return null;
}
