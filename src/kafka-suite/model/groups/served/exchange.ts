/** The requests of group members and their responses, in one shape for all APIs. */
import type { Micros, NodeId } from '../../../../base/ids.ts';
import { errorCode } from '../../../../kafka/protocol/errors.ts';

export const memberApis = [
  'JoinGroup',
  'SyncGroup',
  'Heartbeat',
  'LeaveGroup',
  'ConsumerGroupHeartbeat',
  'OffsetCommit',
  'TxnOffsetCommit',
] as const;

export type MemberApi = (typeof memberApis)[number];

/** A moment on one node. */
export interface Moment {
  /** Orders the requests and responses of all nodes, also at the same virtual time. */
  readonly order: number;
  /** The node's monotonic clock, by which it measures timeouts. */
  readonly localUs: Micros;
}

/** Who a request says it is from. */
export interface Sender {
  readonly group: string;
  readonly memberId: string;
  readonly instanceId: string | null;
  /** The generation or member epoch; -1 if the request has none. */
  readonly generation: number;
}

export interface GroupRequest extends Sender {
  readonly api: MemberApi;
  readonly node: NodeId;
  readonly received: Moment;
  readonly body: unknown;
  /** The newest generation that the coordinator had announced to the group; -1 if unknown. */
  readonly groupGeneration: number;
  /** The generation or epoch that it had last announced to this member; -1 if unknown. */
  readonly memberGeneration: number;
  /** Whether its generation was certainly still waiting for the leader's assignment. */
  readonly isBeforeAssignment: boolean;
  /** Whether the member sent another heartbeat that may have changed its epoch since. */
  readonly followsUnanswered: boolean;
}

export interface GroupResponse {
  readonly request: GroupRequest;
  readonly atUs: Micros;
  readonly sent: Moment;
  /** For a commit, no error if any partition was accepted. */
  readonly code: number;
  readonly body: unknown;
}

interface RequestFields {
  readonly groupId: string;
  readonly memberId?: string;
  readonly groupInstanceId?: string | null;
  readonly instanceId?: string | null;
  readonly generationId?: number;
  readonly generationIdOrMemberEpoch?: number;
  readonly memberEpoch?: number;
}

export function senderOf(body: unknown): Sender {
  const fields = body as RequestFields;
  return {
    group: fields.groupId,
    memberId: fields.memberId ?? '',
    instanceId: fields.groupInstanceId ?? fields.instanceId ?? null,
    generation: fields.generationId ?? fields.generationIdOrMemberEpoch ?? fields.memberEpoch ?? -1,
  };
}

interface ResponseFields {
  readonly errorCode?: number;
  readonly topics?: readonly { readonly partitions: readonly { readonly errorCode?: number }[] }[];
}

export function codeOf(body: unknown): number {
  const { errorCode: code = errorCode.none, topics } = body as ResponseFields;
  if (topics === undefined) return code;
  let first: number | undefined;
  for (const { partitions } of topics) {
    for (const one of partitions) {
      if (!one.errorCode) return errorCode.none;
      first ??= one.errorCode;
    }
  }
  return first ?? errorCode.invalidRequest;
}

export const isCommit = (api: MemberApi): boolean =>
  api === 'OffsetCommit' || api === 'TxnOffsetCommit';
