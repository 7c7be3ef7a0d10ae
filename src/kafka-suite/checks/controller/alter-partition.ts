/**
 * Verifies the error code for each ISR proposal, and that an accepted one is in the log as the
 * response describes it (KIP-497, KIP-841, KIP-903). It does not verify the leader recovery state.
 */
import { alterPartitionApi } from '../../../kafka/protocol/apis/56-alter-partition.ts';
import { errorCode } from '../../../kafka/protocol/errors.ts';
import type { AppliedPartition } from '../../model/applied-metadata.ts';
import { type Decided, onDecided, type RulesContext, wrongCode } from './decided.ts';

type Altered = Decided<typeof alterPartitionApi>;
type Proposal = Altered['request']['topics'][number]['partitions'][number];
type Result = Altered['answer']['topics'][number]['partitions'][number];

export const alterPartitionCheck = (context: RulesContext) =>
  onDecided(context, alterPartitionApi, (decided) => {
    const { topicNames } = context.applied;
    for (const [t, { topicId, partitions }] of decided.request.topics.entries()) {
      for (const [p, proposal] of partitions.entries()) {
        const name = `${topicNames.get(topicId)}-${proposal.partitionIndex}`;
        const result = decided.answer.topics[t]?.partitions[p];
        if (result === undefined) return `it left out ${name}`;
        const state = decided.metadata.partition(name, decided.end);
        // A deposed controller may know a topic, but not its newest partitions.
        if (state === undefined && result.errorCode === errorCode.unknownTopicOrPartition) {
          continue; // holds
        }
        const problem =
          state?.topicId === topicId
            ? problemOf(decided, state, proposal, result)
            : wrongCode(result.errorCode, errorCode.unknownTopicId);
        if (problem !== null) return `for ${name}, ${problem}`;
      }
    }
    return null;
  });

const membersOf = (proposal: Proposal): number[] =>
  proposal.newIsrWithEpochs.map(({ brokerId }) => brokerId);

function expectedCode(
  { request, metadata, end }: Altered,
  state: AppliedPartition,
  proposal: Proposal,
): number {
  const { leaderEpoch, partitionEpoch } = proposal;
  if (leaderEpoch > state.leaderEpoch || partitionEpoch > state.partitionEpoch)
    return errorCode.notController;
  if (leaderEpoch < state.leaderEpoch) return errorCode.fencedLeaderEpoch;
  if (request.brokerId !== state.leader) return errorCode.invalidRequest;
  if (partitionEpoch < state.partitionEpoch) return errorCode.invalidUpdateVersion;
  const members = membersOf(proposal);
  const replicas = state.replicas.filter((id) => members.includes(id));
  if (replicas.length !== members.length || !members.includes(state.leader))
    return errorCode.invalidRequest;
  const areEligible = proposal.newIsrWithEpochs.every(
    ({ brokerId, brokerEpoch }) =>
      metadata.isAvailable(brokerId, state, end) &&
      (brokerEpoch === -1 || brokerEpoch === metadata.broker(brokerId, end)?.brokerEpoch),
  );
  return areEligible ? errorCode.none : errorCode.ineligibleReplica;
}

function problemOf(
  decided: Altered,
  state: AppliedPartition,
  proposal: Proposal,
  result: Result,
): string | null {
  const expected = expectedCode(decided, state, proposal);
  const next = decided.metadata.nextOfPartition(state);
  if (result.errorCode === errorCode.ineligibleReplica && next === undefined)
    return 'it rejected a member but kept the partition epoch, so a late retry can succeed';
  const isAccepted =
    result.errorCode === errorCode.none || result.errorCode === errorCode.newLeaderElected;
  if (expected !== errorCode.none || !isAccepted) return wrongCode(result.errorCode, expected);
  const after = result.partitionEpoch === next?.partitionEpoch ? next : state;
  // A proposal that completes a reassignment loses the removed replicas.
  const proposed = membersOf(proposal).filter((id) => after.replicas.includes(id));
  if (listOf(proposed) !== listOf(after.isr))
    return `it accepted ISR ${listOf(proposed)}, but the log has ${listOf(after.isr)}`;
  const [returned, logged] = [describe(result.leaderId, result), describe(after.leader, after)];
  if (returned !== logged) return `it returned ${returned}, but the log has ${logged}`;
  return wrongCode(
    result.errorCode,
    after.leader === state.leader ? errorCode.none : errorCode.newLeaderElected,
  );
}

const listOf = (ids: readonly number[]): string => `[${ids.toSorted((a, b) => a - b)}]`;

const describe = (
  leader: number,
  { leaderEpoch, partitionEpoch, isr }: Result | AppliedPartition,
) => `leader ${leader} in epoch ${leaderEpoch}, ISR ${listOf(isr)} in epoch ${partitionEpoch}`;
