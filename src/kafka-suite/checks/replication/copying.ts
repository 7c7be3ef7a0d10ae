/**
 * Verifies that a follower appends what its leader has at that offset, after the same batch, and
 * truncates nothing that its leader has. By induction, two logs with one batch in common then agree
 * on all earlier ones. It does not verify against a leader that has lost or deleted records in its
 * epoch.
 */
import { type NodeId, type Offset, zeroUuid } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { type ClusterLogs, metadataPartition } from '../../model/partition-logs.ts';
import { type BatchFact, type ReplicaLog, sameBatch } from '../../model/replica-log.ts';
import type { SeenOf } from '../../model/seen.ts';
import type { Invariant, Report } from '../contract.ts';
import { batchEvidence, seenEvidence } from '../evidence.ts';
import { copiesItsLeader, cutsWhatDiffers } from './properties.ts';

/**
 * What a follower does with its log, compared with its leader's in that moment. `copies-its-leader`:
 * what it appends stands there in its leader's log, behind the same batch as here; by induction
 * two logs that have one batch in common agree in all before it (Raft's log matching), whatever is
 * committed. `cuts-what-differs`: it cuts off nothing that its leader has in the same place. A
 * leader that lost or deleted records since its epoch began says nothing about them.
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

/**
 * The log of the replica's leader, while that holds all that it has had in their epoch, and from
 * where on its batches are as they were written.
 */
function leaderOf(
  logs: ClusterLogs,
  { observation }: OfLog,
  replica: ReplicaLog,
): { leader: ReplicaLog; from: Offset } | null {
  if (replica.leader < 0) return null;
  const { replicas, compactedBelow } = logs.partition(observation.partition, observation.topicId);
  const leader = replicas.get(replica.leader);
  if (leader === undefined || leader.wholeSince < 0) return null;
  if (leader.wholeSince > replica.copiesIn) return null;
  return { leader, from: Math.max(leader.start, compactedBelow) };
}

const replicaOf = (logs: ClusterLogs, { observation }: OfLog): ReplicaLog =>
  logs.partition(observation.partition, observation.topicId).replica(observation.node);

function checkCopy(logs: ClusterLogs, seen: SeenOf<'batch-appended'>, report: Report): void {
  const replica = replicaOf(logs, seen);
  const followed = leaderOf(logs, seen, replica);
  if (followed === null) return;
  const { leader, from } = followed;
  const { batches } = replica;
  const own = batches[batches.length - 1]!;
  if (own.baseOffset < from) return;
  const at = leader.indexOf(own.baseOffset);
  const theirs = leader.batch(at);
  const before = batches[batches.length - 2];
  const theirsBefore = leader.batch(at - 1);
  if (before !== undefined && before.leaderEpoch !== own.leaderEpoch) atRisk(copiesItsLeader);
  if (theirs === undefined || !sameBatch(own, theirs)) tell(own, theirs);
  else if (differ(before, theirsBefore, Math.max(replica.start, from))) tell(before!, theirsBefore);

  function tell(mine: BatchFact, leaders: BatchFact | undefined): void {
    const { partition, node } = replica;
    const about = { partition, node, leader: leader.node, offset: mine.baseOffset };
    const stands = [batchEvidence(node, mine), batchEvidence(leader.node, leaders ?? null)];
    const evidence = [seenEvidence(seen), ...stands] as const;
    report(copiesItsLeader, { about, atUs: seen.atUs, partition, evidence });
  }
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
  const followed = leaderOf(logs, seen, replica);
  if (followed === null || cut === null || replica.isDamaged) return;
  const { leader, from } = followed;
  // By a late answer of one that leads no more: what that one has now it may have got since.
  if (leader.leadsIn !== replica.copiesIn) return;
  atRisk(cutsWhatDiffers);
  if (cut.baseOffset < from || !leader.holds(cut)) return;
  const { partition, node } = replica;
  report(cutsWhatDiffers, {
    about: { partition, node, leader: leader.node, to: seen.observation.to },
    atUs: seen.atUs,
    partition,
    evidence: [seenEvidence(seen), batchEvidence(leader.node, cut)],
  });
}
