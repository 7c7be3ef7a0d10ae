/**
 * Verifies that replicas agree below the high watermark, that enough of them hold it, and that no
 * new leader or truncation loses it. Each batch of each replica is examined once. It does not
 * verify uncommitted records.
 */

import { type LeaderEpoch, type NodeId, type Offset, zeroUuid } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import { topicGuarantees } from '../../config/guarantees.ts';
import { topicOf } from '../../model/incarnations.ts';
import {
  type ClusterLogs,
  metadataPartition,
  type PartitionLogs,
} from '../../model/partition-logs.ts';
import type { ReplicaLog } from '../../model/replica-log.ts';
import type { ClusterEvent, SeenOf } from '../../model/seen.ts';
import type { Invariant, Report } from '../contract.ts';
import type { CheckContext } from '../definition.ts';
import { batchEvidence, eventEvidence } from '../evidence.ts';
import { ifDamaged } from '../storage/excuses.ts';
import { recordsAlreadyDeleted } from './excuses.ts';
import {
  ackedByMinIsr,
  highWatermarkReplicated,
  leaderCompleteness,
  logMatching,
  metadataLogMatching,
  monotonicHighWatermark,
  noTruncationBelowHighWatermark,
} from './properties.ts';
import { shortfall } from './shortfall.ts';

/**
 * What must hold between the replicas of a partition whenever a high watermark moves or a leader
 * starts: `log-matching` and `metadata-log-matching`, `high-watermark-replicated`,
 * `acked-by-min-isr`, `monotonic-high-watermark`, `leader-completeness`, `no-truncation-below-hw`.
 * Each batch of each replica is looked at once.
 */
export function logsInvariant(context: CheckContext): Invariant {
  const { logs, voters, report } = context;
  const quorumLeaders = new Map<NodeId, boolean>();
  const metadata = (): PartitionLogs => logs.partition(metadataPartition, zeroUuid);
  return {
    on: {
      'high-watermark': (seen) => {
        const { partition, topicId } = seen.observation;
        highWatermarkMoved(logs.partition(partition, topicId), seen, context);
      },
      'quorum-high-watermark': (seen) => {
        const current = logs.voters.of(seen.observation.node, voters);
        quorumHighWatermarkMoved(metadata(), seen, current, report);
      },
      'leader-started': (seen) => {
        const { partition, topicId, node, leaderEpoch } = seen.observation;
        leaderStarted(logs.partition(partition, topicId), node, leaderEpoch, seen, report);
      },
      'quorum-state': (seen) => {
        const { node, role, epoch } = seen.observation;
        const leads = role === 'leader';
        if (leads && quorumLeaders.get(node) !== true)
          leaderStarted(metadata(), node, epoch, seen, report);
        quorumLeaders.set(node, leads);
      },
      'log-truncated': (seen) => {
        checkTruncation(logs, seen, report);
      },
    },
  };
}

function highWatermarkMoved(
  partition: PartitionLogs,
  seen: SeenOf<'high-watermark'>,
  context: CheckContext,
): void {
  if (partition.isDeleted) return noCase;
  const { report } = context;
  const moved = seen.observation;
  const replica = partition.replica(moved.node);
  if (moved.role === 'leader') {
    // A new leader starts from what it knew as a follower: only within its epoch may the mark never
    // fall.
    const sameEpoch = replica.leadingEpoch === moved.leaderEpoch;
    replica.leadingEpoch = moved.leaderEpoch;
    if (sameEpoch && moved.leaderEpoch > 0) atRisk(monotonicHighWatermark, partition);
    if (sameEpoch) checkNoFall(partition, replica, moved.highWatermark, seen, report);
    const isr = moved.maximalIsr ?? [];
    const before = partition.committed.end;
    partition.commit(replica, moved.highWatermark, moved.leaderEpoch);
    if (partition.committed.end > before) checkMinimum(partition, seen, context);
    const counted = { nodes: isr, needed: isr.length, epoch: moved.leaderEpoch };
    checkReplicated(partition, counted, moved.highWatermark, seen, report);
  } else replica.leadingEpoch = -1;
  replica.highWatermark = moved.highWatermark;
  checkMatching(partition, replica, moved.highWatermark, seen, report);
}

function quorumHighWatermarkMoved(
  partition: PartitionLogs,
  seen: SeenOf<'quorum-high-watermark'>,
  voters: readonly NodeId[],
  report: Report,
): void {
  const { node, role, epoch, highWatermark } = seen.observation;
  const replica = partition.replica(node);
  checkNoFall(partition, replica, highWatermark, seen, report);
  replica.highWatermark = highWatermark;
  if (role === 'leader') {
    partition.commit(replica, highWatermark, epoch);
    const majority = Math.floor(voters.length / 2) + 1;
    checkReplicated(
      partition,
      { nodes: voters, needed: majority, epoch },
      highWatermark,
      seen,
      report,
    );
  }
  checkMatching(partition, replica, highWatermark, seen, report);
}

function checkNoFall(
  { partition }: PartitionLogs,
  { node, highWatermark: before }: ReplicaLog,
  now: Offset,
  seen: ClusterEvent,
  report: Report,
): void {
  if (now >= before) return holds;
  report(monotonicHighWatermark, {
    about: { partition, node, before, now },
    atUs: seen.atUs,
    partition,
    evidence: [eventEvidence(seen)],
  });
}

/** At least `needed` of `nodes` must hold all below `highWatermark`, for a leader of the epoch. */
function checkReplicated(
  partition: PartitionLogs,
  { nodes, needed, epoch }: { nodes: readonly NodeId[]; needed: number; epoch: LeaderEpoch },
  highWatermark: Offset,
  seen: ClusterEvent,
  report: Report,
): void {
  if (endsBelow(partition, highWatermark)) atRisk(highWatermarkReplicated, partition);
  const short = shortfall(partition, 'end', {
    nodes,
    needed,
    offset: highWatermark,
    leaderEpoch: epoch,
  });
  if (short === null) return holds;
  const { lacking, excusedBy } = short;
  const ends = lacking.map((node) => partition.replica(node).end);
  const name = partition.partition;
  report(highWatermarkReplicated, {
    about: { partition: name, highWatermark, lacking, ends, counted: nodes },
    atUs: seen.atUs,
    partition: name,
    evidence: [eventEvidence(seen)],
    excusedBy,
  });
}

/** `min.insync.replicas` as it is in force. An increase counts once the leader has applied it. */
function minimumOf(
  logs: PartitionLogs,
  { node, leaderEpoch }: SeenOf<'high-watermark'>['observation'],
  { guarantees, settings, elections }: CheckContext,
): number {
  const { partition } = logs;
  const inForce = Math.min(
    settings.minInsyncReplicas(topicOf(partition)),
    logs.replica(node).settings?.minInsyncReplicas ?? 1,
    elections.replicasIn(partition, leaderEpoch),
  );
  return Math.max(inForce, topicGuarantees(guarantees, partition)?.copies ?? 1);
}

/** What was just committed is on as many replicas as the topic is configured to have it. */
function checkMinimum(
  partition: PartitionLogs,
  seen: SeenOf<'high-watermark'>,
  context: CheckContext,
): void {
  const { node, highWatermark: offset, leaderEpoch, maximalIsr } = seen.observation;
  const name = partition.partition;
  const minimum = minimumOf(partition, seen.observation, context);
  if (maximalIsr !== undefined && maximalIsr.length <= minimum) atRisk(ackedByMinIsr, partition);
  let count = 0;
  for (const { end } of partition.replicas.values()) if (end >= offset) count++;
  if (count >= minimum) return holds;
  const nodes = [...new Set([...partition.replicas.keys(), ...partition.formerNodes])];
  const short = shortfall(partition, 'end', { nodes, needed: minimum, offset, leaderEpoch });
  if (short === null) return holds;
  const holding = nodes.filter((each) => !short.lacking.includes(each));
  context.report(ackedByMinIsr, {
    about: { partition: name, node, highWatermark: offset, holding, minimum },
    atUs: seen.atUs,
    partition: name,
    evidence: [eventEvidence(seen)],
    excusedBy: short.excusedBy,
  });
}

function checkMatching(
  partition: PartitionLogs,
  replica: ReplicaLog,
  upTo: Offset,
  seen: ClusterEvent,
  report: Report,
): void {
  const difference = partition.firstDifference(replica, Math.min(upTo, replica.end));
  if (difference === null) return holds;
  // Said once: what lies below is taken as compared.
  replica.matchedEnd = Math.max(replica.matchedEnd, difference.committed.lastOffset + 1);
  const { committed, own } = difference;
  const { node } = replica;
  const name = partition.partition;
  report(name === metadataPartition ? metadataLogMatching : logMatching, {
    about: { partition: name, node, offset: committed.baseOffset },
    atUs: seen.atUs,
    partition: name,
    evidence: [batchEvidence(null, committed), batchEvidence(node, own), eventEvidence(seen)],
  });
}

function leaderStarted(
  partition: PartitionLogs,
  node: NodeId,
  epoch: LeaderEpoch,
  seen: ClusterEvent,
  report: Report,
): void {
  if (partition.isDeleted) return noCase;
  const replica = partition.replica(node);
  const owed = partition.committedBefore(epoch);
  if (endsBelow(partition, owed)) atRisk(leaderCompleteness, partition);
  const difference = partition.firstDifference(replica, owed);
  if (difference === null && replica.end >= owed) return holds;
  const missing = difference?.committed ?? partition.committed.batchAt(Math.max(0, owed - 1));
  const name = partition.partition;
  report(leaderCompleteness, {
    about: { partition: name, node, epoch, end: replica.end, committed: owed },
    atUs: seen.atUs,
    partition: name,
    evidence: [
      eventEvidence(seen),
      ...(missing === undefined ? [] : [batchEvidence(null, missing)]),
    ],
  });
}

function checkTruncation(logs: ClusterLogs, seen: SeenOf<'log-truncated'>, report: Report): void {
  const { node, topicId, to, highWatermark } = seen.observation;
  const known = logs.partition(seen.observation.partition, topicId);
  const { partition, deletedBelow } = known;
  atRisk(topicId === zeroUuid ? metadataLogMatching : logMatching, known);
  if (highWatermark > 0) atRisk(noTruncationBelowHighWatermark, known);
  if (to >= highWatermark) return holds;
  report(noTruncationBelowHighWatermark, {
    excusedBy:
      deletedBelow >= highWatermark ? recordsAlreadyDeleted : ifDamaged(known.replica(node)),
    about: { partition, node, to, highWatermark },
    atUs: seen.atUs,
    partition,
    evidence: [eventEvidence(seen)],
  });
}

function endsBelow({ replicas }: PartitionLogs, offset: Offset): boolean {
  for (const { end } of replicas.values()) if (end < offset) return true;
  return false;
}
