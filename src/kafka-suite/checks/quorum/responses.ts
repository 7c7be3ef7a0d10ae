/**
 * Verifies that a quorum request is rejected for its epoch exactly if that epoch is wrong, and that
 * a refused vote has a cause (KIP-595, KIP-996). A node reports its states and sends its responses
 * in one order, so its last state is the one that the request left. It does not verify the log of a
 * candidate that gets a vote, which `votes.ts` does.
 */
import { type LeaderEpoch, type NodeId, zeroUuid } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import type { EventHandlers } from '../../../harness/check/channel.ts';
import { noCase } from '../../../harness/check/exit.ts';
import type { fetchApi } from '../../../kafka/protocol/apis/01-fetch.ts';
import type { voteApi } from '../../../kafka/protocol/apis/52-vote.ts';
import type { beginQuorumEpochApi } from '../../../kafka/protocol/apis/53-begin-quorum-epoch.ts';
import type { fetchSnapshotApi } from '../../../kafka/protocol/apis/59-fetch-snapshot.ts';
import { errorCode, errorName } from '../../../kafka/protocol/errors.ts';
import { metadataTopicId } from '../../../kafka/raft/wire.ts';
import type { KafkaEvents, RpcMessage } from '../../model/events.ts';
import { metadataPartition } from '../../model/partition-logs.ts';
import type { SeenOf } from '../../model/seen.ts';
import type { CheckContext } from '../definition.ts';
import { eventEvidence } from '../evidence.ts';
import type { Statement } from '../requests.ts';
import { quorumResponseMatchesState } from './properties.ts';

const first = <T>(topics: readonly { readonly partitions: readonly T[] }[]): T | undefined =>
  topics[0]?.partitions[0];

/** The sign of the request's epoch minus the node's, by the error code that implies it. */
const epochSigns = new Map<number | undefined, number>([
  [errorCode.fencedLeaderEpoch, -1],
  [errorCode.none, 0],
  [errorCode.unknownLeaderEpoch, 1],
]);

export function quorumResponsesCheck({ logs, report }: CheckContext): EventHandlers<KafkaEvents> {
  const states = new Map<NodeId | undefined, SeenOf<'quorum-state'>>();
  /** Nodes that have not been served a fetch since they entered their epoch or sought pre-votes. */
  const unserved = new Set<NodeId>();
  /** Vote requests whose log was not behind the voter's when they arrived. */
  const upToDate = new WeakSet<object>();

  function wrong(
    { node = -1, api, atUs }: RpcMessage,
    requested: LeaderEpoch,
    response: string,
  ): void {
    const state = states.get(node)!;
    const { role, epoch } = state.observation;
    report(quorumResponseMatchesState, {
      about: { node, role, epoch, api, requested, response },
      atUs,
      partition: null,
      evidence: [eventEvidence(state), { is: 'answer', atUs, node, api, says: { response } }],
    });
  }

  function checkEpoch(message: RpcMessage, requested?: LeaderEpoch, code?: number): void {
    const epoch = states.get(message.node)?.observation.epoch;
    const sign = epochSigns.get(code);
    if (epoch === undefined || requested === undefined || sign === undefined) return noCase;
    if (requested !== epoch) atRisk(quorumResponseMatchesState);
    if (Math.sign(requested - epoch) !== sign) wrong(message, requested, errorName(code!));
  }

  function checkAnnouncement(message: RpcMessage): void {
    const { request, answer } = message as Statement<typeof beginQuorumEpochApi>;
    checkEpoch(message, first(request.topics)?.leaderEpoch, first(answer.topics)?.errorCode);
  }

  return {
    'quorum-state': (seen) => {
      const { node, role, epoch } = seen.observation;
      if (role === 'prospective' || epoch !== states.get(node)?.observation.epoch)
        unserved.add(node);
      states.set(node, seen);
    },
    'response BeginQuorumEpoch': checkAnnouncement,
    'response EndQuorumEpoch': checkAnnouncement,
    'response Fetch': (message) => {
      const { request, answer } = message as Statement<typeof fetchApi>;
      if (answer.responses[0]?.topicId !== metadataTopicId) return noCase;
      const code = first(answer.responses)?.errorCode;
      if (code === errorCode.none) unserved.delete(request.replicaState.replicaId);
      checkEpoch(message, first(request.topics)?.currentLeaderEpoch, code);
    },
    'response FetchSnapshot': (message) => {
      const { request, answer } = message as Statement<typeof fetchSnapshotApi>;
      checkEpoch(
        message,
        first(request.topics)?.currentLeaderEpoch,
        first(answer.topics)?.errorCode,
      );
    },
    'receive Vote': (message) => {
      const { node, request } = message as Statement<typeof voteApi>;
      const asked = first(request.topics);
      const { batches, end } = logs.partition(metadataPartition, zeroUuid).replica(node);
      const snapshot = logs.metadata.newestSnapshots.get(node)?.observation;
      const epoch = Math.max(batches.at(-1)?.leaderEpoch ?? 0, snapshot?.epoch ?? 0);
      if (asked && (asked.lastOffsetEpoch - epoch || asked.lastOffset - end) >= 0)
        upToDate.add(request);
    },
    'response Vote': (message) => {
      const { node, request, answer } = message as Statement<typeof voteApi>;
      const [asked, result] = [first(request.topics), first(answer.topics)];
      checkEpoch(message, asked?.replicaEpoch, result?.errorCode);
      const state = states.get(node)?.observation;
      if (!state || !asked || result?.errorCode !== errorCode.none) return noCase;
      const { role, leader, votedFor } = state;
      if (result.voteGranted && role === 'leader') wrong(message, asked.replicaEpoch, 'its vote');
      if (result.voteGranted || !upToDate.has(request) || role === 'observer') return noCase;
      atRisk(quorumResponseMatchesState);
      const hasCause = asked.preVote
        ? role === 'leader' || (role === 'follower' && !unserved.has(node))
        : leader >= 0 || (votedFor >= 0 && votedFor !== asked.replicaId);
      if (!hasCause) wrong(message, asked.replicaEpoch, 'a refusal without a cause');
    },
  };
}
