/**
 * Verifies that the voters change by one at a time, each change after the previous one and the
 * leader's epoch are committed, that a successful response means a committed change, and that each
 * node knows the committed voters. It does not verify elections and commits under the new set,
 * which the other checks of the quorum do.
 */
import { type NodeId, zeroUuid } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import { errorCode } from '../../../kafka/protocol/errors.ts';
import { type ClusterLogs, metadataPartition } from '../../model/partition-logs.ts';
import type { AppendedChange } from '../../model/voter-history.ts';
import type { Invariant, Report } from '../contract.ts';
import { type Evidence, eventEvidence } from '../evidence.ts';
import { statementEvidence } from '../requests.ts';
import { oneVoterAtATime, voterChangeCommitted, votersAsLogged } from './properties.ts';

export function voterChangesInvariant(
  logs: ClusterLogs,
  configured: readonly NodeId[],
  report: Report,
): Invariant {
  const acknowledged = (change: 'add' | 'remove', voter: NodeId, atUs: number, by: Evidence) => {
    atRisk(voterChangeCommitted);
    if (logs.voters.committed.some((one) => one.change === change && one.voter === voter))
      return holds;
    const found = { atUs, partition: null, evidence: [by] } as const;
    report(voterChangeCommitted, { about: { change, voter }, ...found });
  };
  /** A client that retries takes DUPLICATE_VOTER and VOTER_NOT_FOUND for a success. */
  const isRepeat = (
    node: NodeId,
    change: 'add' | 'remove',
    voter: NodeId,
    code: number,
  ): boolean => {
    const last = logs.voters.lastOf(node);
    const doneBefore = change === 'add' ? errorCode.duplicateVoter : errorCode.voterNotFound;
    return code === doneBefore && last?.change === change && last.voter === voter;
  };
  return {
    on: {
      'voters-appended': (seen) => {
        const { node, voters } = seen.observation;
        atRisk(oneVoterAtATime);
        const problem = problemOf(logs, configured, seen.observation);
        if (problem === null) return holds;
        const found = {
          atUs: seen.atUs,
          partition: null,
          evidence: [eventEvidence(seen)],
        } as const;
        report(oneVoterAtATime, { about: { node, voters, problem }, ...found });
      },
      'voters-committed': (seen) => {
        const { node, offset, voters } = seen.observation;
        const logged =
          logs.voters.committed.findLast((one) => one.offset <= offset)?.voters ?? configured;
        atRisk(votersAsLogged);
        if (voters.length === logged.length && voters.every((id) => logged.includes(id)))
          return holds;
        const found = {
          atUs: seen.atUs,
          partition: null,
          evidence: [eventEvidence(seen)],
        } as const;
        report(votersAsLogged, { about: { node, offset, voters, logged }, ...found });
      },
    },
    onResponse: {
      AddRaftVoter: (statement) => {
        const { voterId, ackWhenCommitted } = statement.request;
        const { errorCode: code } = statement.answer;
        if (code === 0 ? !ackWhenCommitted : !isRepeat(statement.node, 'add', voterId, code))
          return noCase;
        const says = statementEvidence('AddRaftVoter', statement, { voterId });
        acknowledged('add', voterId, statement.atUs, says);
      },
      RemoveRaftVoter: (statement) => {
        const { voterId } = statement.request;
        const { errorCode: code } = statement.answer;
        if (code !== 0 && !isRepeat(statement.node, 'remove', voterId, code)) return noCase;
        const says = statementEvidence('RemoveRaftVoter', statement, { voterId });
        acknowledged('remove', voterId, statement.atUs, says);
      },
    },
  };
}

function problemOf(
  logs: ClusterLogs,
  configured: readonly NodeId[],
  { node, offset, epoch, voters }: AppendedChange,
): string | null {
  const previous = logs.voters.lastOf(node, offset);
  const before = previous?.voters ?? configured;
  const differing = [...before, ...voters].filter(
    (id) => before.includes(id) !== voters.includes(id),
  );
  if (differing.length !== 1) return `they were ${before.join(', ')}`;
  if (previous !== undefined && !logs.voters.isCommitted(previous))
    return `the change at offset ${previous.offset} is not committed`;
  const { committed } = logs.partition(metadataPartition, zeroUuid);
  const hasOwnEpoch = committed.batches.some(({ leaderEpoch }) => leaderEpoch === epoch);
  return hasOwnEpoch ? null : `no record of epoch ${epoch} is committed`;
}
