/** Applies what a request shows about the members of a group when a coordinator receives it. */

import type { JoinGroupRequest } from '../../../../kafka/protocol/apis/11-join-group.ts';
import type { leaveGroupApi } from '../../../../kafka/protocol/apis/13-leave-group.ts';
import type { RequestOf } from '../../../../kafka/protocol/schema.ts';
import type { GroupRequest } from './exchange.ts';
import { topicsOf } from './identities.ts';
import type { ServedGroup } from './served-group.ts';

export function applyRequest(served: ServedGroup, request: GroupRequest): void {
  const { api, generation, instanceId, memberId, received } = request;
  const { identities } = served;
  const member = served.members.get(memberId);
  if (member !== undefined) member.heardUs = received.localUs;
  if (api === 'JoinGroup' || api === 'SyncGroup') served.waiting.add(request);
  if (api === 'JoinGroup' || api === 'LeaveGroup') served.changedUs = received.localUs;
  if (api === 'LeaveGroup' || (api === 'JoinGroup' && !isPlainReturn(served, request)))
    served.isUndisturbed = false;
  if (api === 'JoinGroup' || api === 'ConsumerGroupHeartbeat')
    identities.describe(request, memberId);
  if (api === 'JoinGroup') served.pendingIds.delete(memberId);
  if (api === 'JoinGroup' && memberId === '' && instanceId !== null)
    identities.claim(instanceId, received.order);
  if (api === 'ConsumerGroupHeartbeat') {
    const identity = identities.get(memberId);
    served.unanswered.set(memberId, request);
    served.inDoubt.add(request);
    // It may convert a classic group.
    served.isUndisturbed = false;
    if (identity !== undefined && generation === 0) identity.rejoinedOrder = received.order;
    if (identity !== undefined && generation < 0) identity.leftOrder = received.order;
  }
  if (api !== 'LeaveGroup') return;
  for (const one of leaving(request)) {
    const identity = identities.get(one.memberId);
    if (identity !== undefined) identity.leftOrder = received.order;
    if (one.groupInstanceId) identities.claim(one.groupInstanceId, received.order);
  }
}

/**
 * A static member returns to a stable group with the same subscription, and owes no second join.
 */
function isPlainReturn({ generation, record }: ServedGroup, request: GroupRequest): boolean {
  if (request.memberId !== '' || request.instanceId === null) return false;
  const join = request.body as JoinGroupRequest;
  const share = record?.shares?.find(({ instanceId }) => instanceId === request.instanceId);
  if (share === undefined || record?.generation !== generation) return false;
  return (
    join.protocols[0]?.name === record.protocol &&
    topicsOf(join).join() === share.topics.join() &&
    share.owned.every((partition) => share.assigned.includes(partition))
  );
}

export function leaving({ body, memberId }: GroupRequest) {
  const { members } = body as RequestOf<typeof leaveGroupApi>;
  return members.length > 0 ? members : [{ memberId, groupInstanceId: null }];
}
