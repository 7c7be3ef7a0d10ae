/** Describes the metadata quorum and changes its voters (KIP-853). */
import type { LeaderEpoch, NodeId, Offset, Uuid, WallMs } from '../../../base/ids.ts';
import type { Address } from '../../../host/network.ts';
import { describeQuorumApi } from '../../protocol/apis/55-describe-quorum.ts';
import { addRaftVoterApi } from '../../protocol/apis/80-add-raft-voter.ts';
import { removeRaftVoterApi } from '../../protocol/apis/81-remove-raft-voter.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { AdminCall } from './admin-call.ts';
import { eachNamed } from './each-named.ts';

export interface VoterKey {
  readonly nodeId: NodeId;
  /** `directory.id` in the node's `meta.properties`. */
  readonly directoryId: Uuid;
}

export interface NewVoter extends VoterKey, Address {
  /** The name of the controller listener. Default: `CONTROLLER`. */
  readonly listener?: string;
}

export interface QuorumReplica extends VoterKey {
  readonly logEndOffset: Offset;
  /** By the leader's clock; −1 if it never was caught up with this leader. */
  readonly lastCaughtUpMs: WallMs;
}

export interface QuorumDescription {
  readonly leaderId: NodeId;
  readonly leaderEpoch: LeaderEpoch;
  readonly highWatermark: Offset;
  /** The newest set, which may not be committed yet. */
  readonly voters: readonly QuorumReplica[];
  readonly observers: readonly QuorumReplica[];
}

export async function describeQuorum(call: AdminCall): Promise<QuorumDescription> {
  const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }];
  const found: QuorumDescription[] = [];
  await eachNamed(call, [{ name: 'metadata' }], 'quorum', errorCode.none, async () => {
    const { response } = await call.ask(describeQuorumApi, { topics });
    if (response === null) return null;
    const partition = response.topics[0]?.partitions[0];
    if (partition?.errorCode === errorCode.none) {
      const { leaderId, leaderEpoch, highWatermark, currentVoters } = partition;
      const [voters, observers] = [currentVoters, partition.observers].map((replicas) =>
        replicas.map((one) => ({
          nodeId: one.replicaId,
          directoryId: one.replicaDirectoryId,
          logEndOffset: one.logEndOffset,
          lastCaughtUpMs: one.lastCaughtUpTimestamp,
        })),
      ) as [QuorumReplica[], QuorumReplica[]];
      found.push({ leaderId, leaderEpoch, highWatermark, voters, observers });
    }
    return [
      {
        name: 'metadata',
        errorCode: partition?.errorCode ?? response.errorCode,
        errorMessage: null,
      },
    ];
  });
  return found[0] as QuorumDescription;
}

export function addVoter(call: AdminCall, voter: NewVoter): Promise<void> {
  const { host, port, listener = 'CONTROLLER' } = voter;
  const listeners = [{ name: listener, host, port }];
  return changeVoter(call, voter, errorCode.duplicateVoter, (key) =>
    call.ask(addRaftVoterApi, { ...key, timeoutMs: call.leftMs, listeners }),
  );
}

export function removeVoter(call: AdminCall, voter: VoterKey): Promise<void> {
  return changeVoter(call, voter, errorCode.voterNotFound, (key) =>
    call.ask(removeRaftVoterApi, key),
  );
}

function changeVoter(
  call: AdminCall,
  { nodeId, directoryId }: VoterKey,
  doneBefore: number,
  send: (key: { clusterId: null; voterId: NodeId; voterDirectoryId: Uuid }) => Promise<{
    readonly response: { readonly errorCode: number; readonly errorMessage: string | null } | null;
  }>,
): Promise<void> {
  const name = String(nodeId);
  return eachNamed(call, [{ name }], 'voter', doneBefore, async () => {
    const key = { clusterId: null, voterId: nodeId, voterDirectoryId: directoryId };
    const { response } = await send(key);
    return response === null ? null : [{ name, ...response }];
  });
}
