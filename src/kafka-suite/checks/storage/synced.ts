/**
 * Verifies that what a replica counts as synced is durable. It does not verify what survives a
 * power loss, which `recovery.ts` does.
 */
import type { LeaderEpoch, NodeId, Offset } from '../../../base/ids.ts';
import { zeroUuid } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { type Guarantees, isPromised } from '../../config/guarantees.ts';
import {
  type ClusterLogs,
  metadataPartition,
  type PartitionLogs,
} from '../../model/partition-logs.ts';
import type { Seen, SeenOf } from '../../model/seen.ts';
import type { OffsetRange } from '../../model/stored/storage.ts';
import type { Invariant, Report } from '../contract.ts';
import { seenEvidence } from '../evidence.ts';
import { flushedIsDurable, flushesAsSet, syncedWhenAcknowledged } from './properties.ts';

/**
 * `synced-when-acknowledged`: what a leader's high watermark passes is synced by all replicas that
 * it counted on, where the topic promises that, and by a majority of voters in the quorum's log.
 * `flushed-is-durable`: what a replica says to have synced is durable on its disk, and so is what a
 * compaction puts in the place of that. No power has to fail for it to be seen.
 * `flushes-as-set`: a leader commits fewer records than flush.messages before it has synced them.
 */
export function syncedInvariant(
  logs: ClusterLogs,
  voters: readonly NodeId[],
  guarantees: Guarantees,
  report: Report,
): Invariant {
  const majority = Math.floor(voters.length / 2) + 1;
  return {
    on: {
      'log-flushed': (seen) =>
        checkDurable(logs, seen, { from: 0, to: seen.observation.end }, report),
      'log-compacted': (seen) => checkDurable(logs, seen, seen.observation, report),
      'high-watermark': (seen) => {
        const { role, partition, topicId, highWatermark, leaderEpoch, maximalIsr } =
          seen.observation;
        if (role !== 'leader' || maximalIsr === undefined) return;
        checkInterval(logs.partition(partition, topicId), seen, report);
        if (!isPromised(syncedWhenAcknowledged.pledge, guarantees, partition)) return;
        const given = { logs: logs.partition(partition, topicId), highWatermark, leaderEpoch };
        if (given.logs.isDeleted) return;
        atRisk(syncedWhenAcknowledged);
        checkSynced(given, maximalIsr, maximalIsr.length, seen, report);
      },
      'quorum-high-watermark': (seen) => {
        const { role, highWatermark, epoch: leaderEpoch } = seen.observation;
        if (role !== 'leader') return;
        const metadata = logs.partition(metadataPartition, zeroUuid);
        const given = { logs: metadata, highWatermark, leaderEpoch };
        checkSynced(given, voters, majority, seen, report);
      },
    },
  };
}

function checkDurable(
  logs: ClusterLogs,
  seen: SeenOf<'log-flushed' | 'log-compacted'>,
  { from, to }: OffsetRange,
  report: Report,
): void {
  const { node, partition: directory, topicId } = seen.observation;
  const known = logs.partition(directory, topicId);
  const replica = known.replica(node);
  const range = { from: Math.max(from, replica.start), to: Math.min(to, replica.flushedEnd) };
  if (known.isDeleted || range.from >= range.to) return;
  atRisk(flushedIsDurable);
  const unsynced = logs.storage.unsyncedOf(replica.place, range);
  if (unsynced === null) return;
  replica.noteDamage(logs.storage.pastOf(node));
  if (replica.isDamaged) return;
  const { partition } = known;
  report(flushedIsDurable, {
    about: { partition, node, flushed: replica.flushedEnd, ...unsynced },
    atUs: seen.atUs,
    partition,
    evidence: [seenEvidence(seen)],
  });
}

function checkInterval(known: PartitionLogs, seen: SeenOf<'high-watermark'>, report: Report): void {
  const { highWatermark, node } = seen.observation;
  const { flushedEnd, settings, settingsFrom, start } = known.replica(node);
  const flushMessages = settings?.flushMessages ?? Number.MAX_SAFE_INTEGER;
  if (flushMessages === Number.MAX_SAFE_INTEGER || known.isDeleted) return;
  atRisk(flushesAsSet);
  const unsynced = highWatermark - Math.max(flushedEnd, settingsFrom, start);
  if (unsynced < flushMessages) return;
  const { partition } = known;
  report(flushesAsSet, {
    about: { partition, node, unsynced, flushMessages },
    atUs: seen.atUs,
    partition,
    evidence: [seenEvidence(seen)],
  });
}

/** What a leader of that epoch counts as committed. */
interface Given {
  readonly logs: PartitionLogs;
  readonly highWatermark: Offset;
  readonly leaderEpoch: LeaderEpoch;
}

/** At least `needed` of `nodes` have synced all below. */
function checkSynced(
  { logs, highWatermark, leaderEpoch }: Given,
  nodes: readonly NodeId[],
  needed: number,
  seen: Seen,
  report: Report,
): void {
  let holding = 0;
  const endOf = (node: NodeId): Offset => syncedEnd(logs, node, leaderEpoch);
  for (const node of nodes) if (endOf(node) >= highWatermark) holding++;
  if (holding >= needed) return;
  const { partition } = logs;
  const lacking = nodes.filter((node) => endOf(node) < highWatermark);
  const synced = lacking.map(endOf);
  report(syncedWhenAcknowledged, {
    about: { partition, node: seen.observation.node, highWatermark, lacking, synced },
    atUs: seen.atUs,
    partition,
    evidence: [seenEvidence(seen)],
  });
}

/** One that has just lost its disk, or given its replica up, had it when it was counted. */
function syncedEnd(logs: PartitionLogs, node: NodeId, leaderEpoch: LeaderEpoch): Offset {
  const { flushedEnd, flushedBeforeLoss } = logs.replica(node);
  return Math.max(flushedEnd, flushedBeforeLoss, logs.givenUp(node, leaderEpoch).flushedEnd);
}
