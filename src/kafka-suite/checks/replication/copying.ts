/**
 * Verifies that a follower appends what its leader has at that offset, after the same batch, and
 * truncates nothing that its leader has. By induction, two logs with one batch in common then agree
 * on all earlier ones. It does not verify records that were deleted or compacted.
 */

import { type NodeId, type Offset, zeroUuid } from '../../../base/ids.ts';
import { atRisk, skipped } from '../../../base/mark.ts';
import type { Excuse } from '../../../harness/check/excuse.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import { type ClusterLogs, metadataPartition } from '../../model/partition-logs.ts';
import { type BatchFact, type ReplicaLog, sameBatch } from '../../model/replica-log.ts';
import type { SeenOf } from '../../model/seen.ts';
import type { Invariant, Report } from '../contract.ts';
import { batchEvidence, eventEvidence } from '../evidence.ts';
import { ifDamaged } from '../storage/excuses.ts';
import { leaderBatchRemoved, leaderLogChanged, leaderMovedOn } from './excuses.ts';
import { followerMatchesLeader, truncatesOnlyDivergent } from './properties.ts';

/**
 * What a follower does with its log, compared with its leader's in that moment.
 * `follower-matches-leader`: what it appends stands there in its leader's log, behind the same
 * batch as here; by induction two logs that have one batch in common agree in all before it (Raft's
 * log matching), whatever is committed. `truncates-only-divergent`: it cuts off nothing that its
 * leader has in the same place.
 */
export function copyingInvariant(logs: ClusterLogs, report: Report): Invariant {
  return {
    on: {
      'leader-started': ({ observation: { partition, topicId, node, leaderEpoch } }) =>
        leads(logs.partition(partition, topicId).replica(node), leaderEpoch),
      'follower-started': ({ observation: { partition, topicId, node, leader, leaderEpoch } }) =>
        copies(logs.partition(partition, topicId).replica(node), leader, leaderEpoch),
      'quorum-state': ({ observation: { node, role, leader, epoch } }) => {
        const replica = logs.partition(metadataPartition, zeroUuid).replica(node);
        if (role === 'leader') leads(replica, epoch);
        else copies(replica, leader === node ? -1 : leader, epoch);
      },
      'batch-appended': (seen) => checkCopy(logs, seen, report),
      'log-truncated': (seen) => checkCut(logs, seen, report),
    },
  };
}

function leads(replica: ReplicaLog, epoch: number): void {
  if (replica.wholeSince < 0) replica.wholeSince = epoch;
  replica.leadsIn = epoch;
  replica.leader = -1;
}

function copies(replica: ReplicaLog, leader: NodeId, epoch: number): void {
  replica.leadsIn = -1;
  replica.leader = leader;
  replica.copiesIn = epoch;
}

type OfLog = SeenOf<'batch-appended'> | SeenOf<'log-truncated'>;

/** The log of the replica's leader, and the offset from which its batches are as written. */
function leaderOf(
  logs: ClusterLogs,
  { observation }: OfLog,
  replica: ReplicaLog,
): { leader: ReplicaLog; from: Offset; excusedBy: Excuse | null } | null {
  if (replica.leader < 0) return null;
  const { replicas, compactedBelow } = logs.partition(observation.partition, observation.topicId);
  const leader = replicas.get(replica.leader);
  if (leader === undefined) return null;
  const hasChanged = leader.wholeSince < 0 || leader.wholeSince > replica.copiesIn;
  const excusedBy = hasChanged ? leaderLogChanged : null;
  return { leader, from: Math.max(leader.start, compactedBelow), excusedBy };
}

const replicaOf = (logs: ClusterLogs, { observation }: OfLog): ReplicaLog =>
  logs.partition(observation.partition, observation.topicId).replica(observation.node);

function checkCopy(logs: ClusterLogs, seen: SeenOf<'batch-appended'>, report: Report): void {
  const replica = replicaOf(logs, seen);
  const followed = leaderOf(logs, seen, replica);
  if (replica.leader < 0) return noCase;
  if (followed === null) return skipped(followerMatchesLeader, leaderLogChanged);
  const { leader, from, excusedBy } = followed;
  const { batches } = replica;
  const own = batches[batches.length - 1]!;
  if (opensEpochAlone(logs, replica, own)) return noCase;
  if (own.baseOffset < from) return skipped(followerMatchesLeader, leaderBatchRemoved);
  const at = leader.indexOf(own.baseOffset);
  const theirs = leader.batch(at);
  const before = batches[batches.length - 2];
  const theirsBefore = leader.batch(at - 1);
  if (before !== undefined && before.leaderEpoch !== own.leaderEpoch) atRisk(followerMatchesLeader);
  if (theirs === undefined || !sameBatch(own, theirs)) tell(own, theirs);
  else if (differ(before, theirsBefore, Math.max(replica.start, from))) tell(before!, theirsBefore);

  function tell(mine: BatchFact, leaders: BatchFact | undefined): void {
    const { partition, node } = replica;
    const about = { partition, node, leader: leader.node, offset: mine.baseOffset };
    const stands = [batchEvidence(node, mine), batchEvidence(leader.node, leaders ?? null)];
    const evidence = [eventEvidence(seen), ...stands] as const;
    report(followerMatchesLeader, { about, atUs: seen.atUs, partition, evidence, excusedBy });
  }
}

/** The last voter elects itself in one step, and appends before it reports its new role. */
function opensEpochAlone(logs: ClusterLogs, replica: ReplicaLog, own: BatchFact): boolean {
  if (replica.partition !== metadataPartition || own.leaderEpoch <= replica.copiesIn) return false;
  const voters = logs.voters.of(replica.node, []);
  return voters.length === 1 && voters[0] === replica.node;
}

/** Both are there, and are not the same. */
const differ = (a: BatchFact | undefined, b: BatchFact | undefined, start: number): boolean =>
  a !== undefined &&
  b !== undefined &&
  a.baseOffset >= start &&
  b.baseOffset >= start &&
  !sameBatch(a, b);

function checkCut(logs: ClusterLogs, seen: SeenOf<'log-truncated'>, report: Report): void {
  const replica = replicaOf(logs, seen);
  const cut = replica.lastCut;
  const snapshot = logs.metadata.newestSnapshots.get(replica.node)?.observation;
  // A fetched snapshot replaces the whole metadata log.
  if (replica.partition === metadataPartition && seen.observation.to < (snapshot?.endOffset ?? 0))
    return noCase;
  const followed = leaderOf(logs, seen, replica);
  if (replica.leader < 0 || cut === null) return noCase;
  if (followed === null) return skipped(truncatesOnlyDivergent, leaderLogChanged);
  const { leader, from } = followed;
  const movedOn = leader.leadsIn === replica.copiesIn ? null : leaderMovedOn;
  const excusedBy = ifDamaged(replica) ?? followed.excusedBy ?? movedOn;
  if (cut.baseOffset < from) return skipped(truncatesOnlyDivergent, leaderBatchRemoved);
  if (excusedBy === null) atRisk(truncatesOnlyDivergent);
  if (!leader.holds(cut)) return holds;
  const { partition, node } = replica;
  report(truncatesOnlyDivergent, {
    about: { partition, node, leader: leader.node, to: seen.observation.to },
    atUs: seen.atUs,
    partition,
    evidence: [eventEvidence(seen), batchEvidence(leader.node, cut)],
    excusedBy,
  });
}
