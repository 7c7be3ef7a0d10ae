/**
 * Verifies that votes are durable, come only from voters, and go only to logs that are at least as
 * long. It does not verify that a voter votes once, which `replication/leaders.ts` does.
 */
import { type LeaderEpoch, type Micros, type NodeId, zeroUuid } from '../../../base/ids.ts';
import { atRisk, skipped } from '../../../base/mark.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import type { voteApi } from '../../../kafka/protocol/apis/52-vote.ts';
import { type ClusterLogs, metadataPartition } from '../../model/partition-logs.ts';
import type { Invariant, Report } from '../contract.ts';
import { type Evidence, eventEvidence } from '../evidence.ts';
import { type Statement, statementEvidence } from '../requests.ts';
import { electionUnreadable } from './excuses.ts';
import { onlyVotersVote, voteIsKept, votesForCompleteLogs } from './properties.ts';

type Asked = Statement<typeof voteApi>['request']['topics'][number]['partitions'][number];

/**
 * What a voter says when it is asked for its vote. `vote-is-kept`: a vote is on its disk before it
 * is told. `votes-for-complete-logs`: nobody has it, or is told that he would, whose log ends
 * before its own. `only-voters-vote`: a disk that replaces a voter's is no voter, and none stands
 * for election (KIP-853).
 */
export function voteStatements(
  logs: ClusterLogs,
  voters: readonly NodeId[],
  report: Report,
): Invariant {
  const replaced = new Set<NodeId>();
  const stranger = (atUs: Micros, node: NodeId, epoch: LeaderEpoch, does: string, by: Evidence) => {
    if (!replaced.has(node)) return holds;
    report(onlyVotersVote, {
      about: { node, epoch, does },
      atUs,
      partition: null,
      evidence: [by],
    });
  };
  return {
    on: {
      'quorum-state': (seen) => {
        const { node, role, epoch } = seen.observation;
        if (role === 'candidate' || role === 'leader')
          stranger(seen.atUs, node, epoch, `is ${role}`, eventEvidence(seen));
      },
      'voters-appended': ({ observation: { change, voter } }) => {
        if (change === 'add') replaced.delete(voter);
      },
    },
    diskReplaced: (node) => {
      if (!(logs.voters.committed.at(-1)?.voters ?? voters).includes(node)) return noCase;
      atRisk(onlyVotersVote);
      replaced.add(node);
    },
    onResponse: {
      Vote: (statement) => {
        const asked = statement.request.topics[0]?.partitions[0];
        const isGranted = statement.answer.topics[0]?.partitions[0]?.voteGranted === true;
        if (asked === undefined || !isGranted) return noCase;
        const { replicaId: candidate, replicaEpoch: epoch, preVote } = asked;
        const says = statementEvidence('Vote', statement, { epoch, candidate, preVote });
        checkLogs(logs, statement, asked, says, report);
        if (preVote) return noCase;
        stranger(statement.atUs, statement.node, epoch, 'votes', says);
        checkKept(logs, statement, asked, says, report);
      },
    },
  };
}

function checkLogs(
  logs: ClusterLogs,
  { node, atUs }: Statement<typeof voteApi>,
  { replicaId: candidate, lastOffsetEpoch, lastOffset }: Asked,
  says: Evidence,
  report: Report,
): void {
  const own = logs.partition(metadataPartition, zeroUuid).replica(node);
  const ownEpoch = own.batches.at(-1)?.leaderEpoch ?? 0;
  atRisk(votesForCompleteLogs);
  const isBehind =
    lastOffsetEpoch < ownEpoch || (lastOffsetEpoch === ownEpoch && lastOffset < own.end);
  if (!isBehind) return holds;
  report(votesForCompleteLogs, {
    about: { node, candidate, ends: lastOffset, inEpoch: lastOffsetEpoch, own: own.end, ownEpoch },
    atUs,
    partition: null,
    evidence: [says],
  });
}

function checkKept(
  { storage }: ClusterLogs,
  { node, atUs }: Statement<typeof voteApi>,
  { replicaId: candidate, replicaEpoch: epoch }: Asked,
  says: Evidence,
  report: Report,
): void {
  const kept = storage.electionOf(node);
  if (kept === undefined) return skipped(voteIsKept, electionUnreadable);
  atRisk(voteIsKept);
  if (kept !== null && kept.epoch > epoch) return holds;
  if (kept?.epoch === epoch && kept.votedFor === candidate) return holds;
  const hasVoted = kept !== null && kept.votedFor >= 0;
  const onDisk = hasVoted ? `node ${kept.votedFor} in epoch ${kept.epoch}` : 'no vote';
  report(voteIsKept, {
    about: { node, candidate, epoch, onDisk },
    atUs,
    partition: null,
    evidence: [says],
  });
}
