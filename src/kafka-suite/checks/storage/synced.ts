/**
 * Verifies that what a replica counts as synced is durable. It does not verify what survives a
 * power loss, which `recovery.ts` does.
 */

import type { LeaderEpoch, NodeId, Offset } from '../../../base/ids.ts';
import { zeroUuid } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import { type Guarantees, isPromised } from '../../config/guarantees.ts';
import {
  type ClusterLogs,
  metadataPartition,
  type PartitionLogs,
} from '../../model/partition-logs.ts';
import type { ClusterEvent, SeenOf } from '../../model/seen.ts';
import type { OffsetRange } from '../../model/stored/storage.ts';
import type { Invariant, Report } from '../contract.ts';
import { eventEvidence } from '../evidence.ts';
import { shortfall } from '../replication/shortfall.ts';
import { ifDamaged } from './excuses.ts';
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
  soleVoterSyncs: () => boolean = () => true,
): Invariant {
  return {
    on: {
      'log-flushed': (seen) =>
        checkDurable(logs, seen, { from: 0, to: seen.observation.end }, report),
      'log-compacted': (seen) => checkDurable(logs, seen, seen.observation, report),
      'high-watermark': (seen) => {
        const { role, partition, topicId, highWatermark, leaderEpoch, maximalIsr } =
          seen.observation;
        if (role !== 'leader' || maximalIsr === undefined) return noCase;
        checkInterval(logs.partition(partition, topicId), seen, report);
        const given = { logs: logs.partition(partition, topicId), highWatermark, leaderEpoch };
        if (given.logs.isDeleted || !syncsEachAppend(given, maximalIsr, guarantees)) return noCase;
        atRisk(syncedWhenAcknowledged, given.logs);
        checkSynced(given, maximalIsr, maximalIsr.length, seen, report);
      },
      'quorum-high-watermark': (seen) => {
        const { node, role, highWatermark, epoch: leaderEpoch } = seen.observation;
        if (role !== 'leader') return noCase;
        const metadata = logs.partition(metadataPartition, zeroUuid);
        const given = { logs: metadata, highWatermark, leaderEpoch };
        const current = logs.voters.of(node, voters);
        if (current.length === 1 && !soleVoterSyncs()) return noCase;
        checkSynced(given, current, Math.floor(current.length / 2) + 1, seen, report);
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
  if (known.isDeleted || range.from >= range.to) return noCase;
  atRisk(flushedIsDurable);
  const unsynced = logs.storage.unsyncedOf(replica.place, range);
  if (unsynced === null) return holds;
  replica.noteDamage(logs.storage);
  const { partition } = known;
  report(flushedIsDurable, {
    about: { partition, node, flushed: replica.flushedEnd, ...unsynced },
    excusedBy: ifDamaged(replica),
    atUs: seen.atUs,
    partition,
    evidence: [eventEvidence(seen)],
  });
}

function checkInterval(known: PartitionLogs, seen: SeenOf<'high-watermark'>, report: Report): void {
  const { highWatermark, node } = seen.observation;
  const { flushedEnd, settings, settingsFrom, start } = known.replica(node);
  const flushMessages = settings?.flushMessages ?? Number.MAX_SAFE_INTEGER;
  if (flushMessages === Number.MAX_SAFE_INTEGER || known.isDeleted) return noCase;
  atRisk(flushesAsSet, known);
  const unsynced = highWatermark - Math.max(flushedEnd, settingsFrom, start);
  if (unsynced < flushMessages) return holds;
  const { partition } = known;
  report(flushesAsSet, {
    about: { partition, node, unsynced, flushMessages },
    atUs: seen.atUs,
    partition,
    evidence: [eventEvidence(seen)],
  });
}

/** What a leader of that epoch counts as committed. */
interface Given {
  readonly logs: PartitionLogs;
  readonly highWatermark: Offset;
  readonly leaderEpoch: LeaderEpoch;
}

/**
 * Whether `flush.messages=1` is in force for the newest committed record: in the whole trial, or on
 * each counted replica since before that record. Elsewhere unsynced records are the normal case.
 */
function syncsEachAppend(
  { logs, highWatermark }: Given,
  nodes: readonly NodeId[],
  guarantees: Guarantees,
): boolean {
  if (isPromised(syncedWhenAcknowledged.appliesWhen, guarantees, logs.partition)) return true;
  return nodes.every((node) => {
    const replica = logs.replicas.get(node);
    return replica?.settings?.flushMessages === 1 && highWatermark > replica.lazyEnd;
  });
}

/** At least `needed` of `nodes` have synced all below. */
function checkSynced(
  { logs, highWatermark, leaderEpoch }: Given,
  nodes: readonly NodeId[],
  needed: number,
  seen: ClusterEvent,
  report: Report,
): void {
  const demand = { nodes, needed, offset: highWatermark, leaderEpoch };
  const short = shortfall(logs, 'flushedEnd', demand);
  if (short === null) return holds;
  const { partition } = logs;
  const { lacking, excusedBy } = short;
  const synced = lacking.map((node) => logs.replica(node).flushedEnd);
  report(syncedWhenAcknowledged, {
    about: { partition, node: seen.observation.node, highWatermark, lacking, synced },
    atUs: seen.atUs,
    partition,
    evidence: [eventEvidence(seen)],
    excusedBy,
  });
}
