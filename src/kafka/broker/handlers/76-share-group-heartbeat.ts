/**
 * ShareGroupHeartbeat, version 1 (KIP-932).
 * - The first member creates the group. A group of another type is GROUP_ID_NOT_FOUND.
 * - A partition is assigned once its state exists, so a new group's first assignment is empty.
 */

import type { ShareHeartbeatResult } from '../../group/share/heartbeat.ts';
import { shareGroupMessage } from '../../group/share/members.ts';
import { shareGroupHeartbeatApi } from '../../protocol/apis/76-share-group-heartbeat.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { RequestOf } from '../../protocol/schema.ts';
import { serve } from '../../rpc/served-api.ts';
import { hostOf } from '../../rpc/session.ts';
import { shareGroupSettings } from '../../share/group-settings.ts';
import { isShareMemberId } from '../../share/keys.ts';
import type { BrokerHandler } from '../context.ts';
import { maxTopicsNamed } from '../request-bounds.ts';

const handle: BrokerHandler<typeof shareGroupHeartbeatApi> = (
  { groups, image, shares },
  request,
) => {
  const { body, session } = request;
  const { groupId, memberId } = body;
  const refuse = (code: number, errorMessage: string | null): void =>
    request.respond({ errorCode: code, errorMessage, memberEpoch: 0, heartbeatIntervalMs: 0 });
  const problem = problemOf(body);
  const group =
    problem === null ? groups.shareOf(groupId, body.memberEpoch === 0) : errorCode.invalidRequest;
  if (typeof group === 'number') {
    refuse(group, problem ?? shareGroupMessage(group, groupId));
    return;
  }
  const respond = (result: ShareHeartbeatResult | number): void => {
    if (typeof result === 'number') {
      refuse(result, null);
      return;
    }
    const { memberEpoch, assignment } = result;
    const { heartbeatIntervalMs } = shareGroupSettings(image, shares.settings, groupId);
    request.respond({
      errorCode: errorCode.none,
      memberId,
      memberEpoch,
      heartbeatIntervalMs: memberEpoch < 0 ? 0 : heartbeatIntervalMs,
      assignment: assignment && { topicPartitions: assignment },
    });
  };
  const client = { clientId: session.clientId ?? '', clientHost: `/${hostOf(session)}` };
  group.heartbeat({ ...body, ...client }, request.guard(respond));
};

function problemOf(body: RequestOf<typeof shareGroupHeartbeatApi>): string | null {
  if (!isShareMemberId(body.memberId) || body.memberId.trim() === '')
    return 'MemberId must have 1 to 36 characters.';
  if (body.groupId.trim() === '') return 'GroupId must not be empty.';
  if (body.rackId?.trim() === '') return 'RackId must not be empty.';
  if (body.memberEpoch < -1) return 'MemberEpoch must be at least -1.';
  const topics = body.subscribedTopicNames?.length ?? 0;
  if (topics > maxTopicsNamed)
    return `SubscribedTopicNames may have at most ${maxTopicsNamed} topics.`;
  return body.memberEpoch === 0 && topics === 0
    ? 'A joining member must set SubscribedTopicNames.'
    : null;
}

export const servedShareGroupHeartbeat = serve(shareGroupHeartbeatApi, [1, 1], handle);
