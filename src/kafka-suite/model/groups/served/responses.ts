/** Applies what a response shows about the members of a group. */

import { msToMicros } from '../../../../base/time.ts';
import type {
  JoinGroupRequest,
  joinGroupApi,
} from '../../../../kafka/protocol/apis/11-join-group.ts';
import type { leaveGroupApi } from '../../../../kafka/protocol/apis/13-leave-group.ts';
import type { consumerGroupHeartbeatApi } from '../../../../kafka/protocol/apis/68-consumer-group-heartbeat.ts';
import { errorCode } from '../../../../kafka/protocol/errors.ts';
import type { ResponseInput } from '../../../../kafka/protocol/schema.ts';
import type { GroupResponse } from './exchange.ts';
import { leaving } from './requests.ts';
import type { ServedGroup, ServedMember } from './served-group.ts';

export type JoinResponse = ResponseInput<typeof joinGroupApi>;

/** Called when a response shows that the coordinator has removed a member by itself. */
export type OnRemoved = (member: ServedMember) => void;

export function applyResponse(served: ServedGroup, response: GroupResponse, onRemoved: OnRemoved) {
  const { code, request, sent } = response;
  const { api, received } = request;
  const member = served.members.get(request.memberId);
  settleDoubts(served, response);
  if (member !== undefined) member.heardUs = sent.localUs;
  if (api === 'SyncGroup' && code !== errorCode.none) served.isUndisturbed = false;
  const isGone = code === errorCode.unknownMemberId || code === errorCode.fencedInstanceId;
  if (isGone && member !== undefined && member.admittedOrder < received.order) {
    onRemoved(member);
    // A coordinator that cannot store a replacement restores the member that it has fenced.
    served.remove(member, sent, member.identity.instanceId === null);
  } else if (api === 'JoinGroup') joined(served, response, onRemoved);
  else if (api === 'Heartbeat' && member !== undefined) heard(member, response);
  else if (code !== errorCode.none) return;
  else if (api === 'ConsumerGroupHeartbeat') reconciled(served, response);
  else if (api === 'LeaveGroup') left(served, response);
  else if (api === 'SyncGroup' && member?.generation === request.generation) member.isSynced = true;
}

const failedWrites: readonly number[] = [
  errorCode.coordinatorNotAvailable,
  errorCode.notCoordinator,
];

/** A successful write is answered after all earlier records of its partition are committed. */
function settleDoubts({ inDoubt }: ServedGroup, { code, request }: GroupResponse): void {
  if (!failedWrites.includes(code)) inDoubt.delete(request);
  const isWrite = request.api === 'ConsumerGroupHeartbeat' || request.api === 'OffsetCommit';
  if (code !== errorCode.none || !isWrite) return;
  for (const one of inDoubt) if (one.received.order < request.received.order) inDoubt.delete(one);
}

function heard(member: ServedMember, { code, request: { received } }: GroupResponse): void {
  if (code !== errorCode.none && code !== errorCode.rebalanceInProgress) return;
  member.renewedUs = Math.max(member.renewedUs, received.localUs);
  if (code === errorCode.none && member.isSynced)
    member.settledUs = Math.max(member.settledUs, received.localUs);
}

function joined(served: ServedGroup, response: GroupResponse, onRemoved: OnRemoved): void {
  const { code, request, sent } = response;
  const {
    generationId: generation = -1,
    leader,
    memberId,
    members,
  } = response.body as JoinResponse;
  if (code === errorCode.memberIdRequired) {
    const { sessionTimeoutMs } = request.body as JoinGroupRequest;
    served.pendingIds.set(memberId, sent.localUs + msToMicros(sessionTimeoutMs));
  }
  const full = code === errorCode.groupMaxSizeReached && served.members.get(request.memberId);
  if (full) served.remove(full, sent, false);
  if (code !== errorCode.none) return;
  served.identities.describe(request, memberId);
  const member = served.members.get(memberId) ?? admitted(served, response, memberId);
  if (member.generation !== generation && member.generation >= 0)
    member.renewedUs = member.settledUs = request.received.localUs;
  if (member.generation !== generation) member.isSynced = false;
  member.generation = generation;
  // A group whose broker assigns has no leader, and each member has its own epoch.
  const announced = leader === '' ? -1 : generation;
  // An empty group without offsets is deleted, and its successor starts at generation 1 again.
  const isAfterEnd = (served.endedOrder ?? Infinity) < request.received.order;
  if (announced !== served.generation || isAfterEnd) {
    // The first generation that is seen may be one that began earlier.
    served.isUndisturbed = served.generation >= 0 && announced > served.generation;
    served.generation = announced;
    served.endedOrder = null;
    for (const one of served.members.values()) one.heardUs = sent.localUs;
  }
  if (members.length === 0) return;
  const present = new Set(members.map((one) => one.memberId));
  const { isUndisturbed } = served;
  for (const one of [...served.members.values()]) {
    if (present.has(one.identity.memberId)) continue;
    onRemoved(one);
    served.remove(one, sent, one.identity.instanceId === null);
  }
  // This generation is already the consequence of those removals.
  served.isUndisturbed =
    isUndisturbed && members.every((one) => served.identities.get(one.memberId));
}

function admitted(served: ServedGroup, { request, sent }: GroupResponse, memberId: string) {
  const identity = served.identities.get(memberId)!;
  if (identity.joinedOrder < 0) identity.joinedOrder = request.received.order;
  const member = served.admit(identity, request.received, sent);
  if (identity.instanceId === null) return member;
  // A static member inherits the timeout for a SyncGroup that its predecessor did not send.
  member.settledUs = served.loaded.localUs;
  for (const former of [...served.members.values()]) {
    if (former === member || former.identity.instanceId !== identity.instanceId) continue;
    member.settledUs = former.settledUs;
    served.remove(former, sent, former.identity.joinedOrder < identity.joinedOrder);
  }
  return member;
}

function left(served: ServedGroup, { body, request, sent }: GroupResponse): void {
  const { members = [] } = body as ResponseInput<typeof leaveGroupApi>;
  for (const { memberId } of leaving(request)) {
    const member = served.members.get(memberId);
    const code = members.find((one) => one.memberId === memberId)?.errorCode ?? errorCode.none;
    if (member === undefined || code !== errorCode.none) continue;
    served.remove(member, sent);
    if (served.generation >= 0 && served.generation === request.groupGeneration)
      served.endedOrder ??= sent.order;
  }
}

function reconciled(served: ServedGroup, { body, request, sent }: GroupResponse): void {
  const { memberEpoch, memberId } = body as ResponseInput<typeof consumerGroupHeartbeatApi>;
  const id = memberId ?? request.memberId;
  const { received } = request;
  served.generation = -1;
  served.isUndisturbed = false;
  if (memberEpoch < 0) return;
  served.identities.describe(request, id);
  const identity = served.identities.get(id);
  if (identity === undefined) return;
  if (request.generation === 0) identity.joinedOrder = received.order;
  const known = served.members.get(id);
  if (known === undefined && request.generation !== 0) return;
  const member = known ?? served.admit(identity, received, sent);
  member.generation = memberEpoch;
  if (served.unanswered.get(id) === request) served.unanswered.delete(id);
  member.renewedUs = Math.max(member.renewedUs, received.localUs);
  if (!served.revoking.has(id)) member.settledUs = Math.max(member.settledUs, received.localUs);
}
