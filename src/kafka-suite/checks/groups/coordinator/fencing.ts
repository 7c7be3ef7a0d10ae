/**
 * Verifies that a coordinator rejects removed members and old generations, and accepts current
 * ones. It does not verify the epochs of KIP-848 commits, which `offsets-watch.ts` does.
 */

import { atRisk } from '../../../../base/mark.ts';
import type { EventHandlers } from '../../../../harness/check/channel.ts';
import type { Excuse } from '../../../../harness/check/excuse.ts';
import { holds, noCase } from '../../../../harness/check/exit.ts';
import { errorCode, errorName } from '../../../../kafka/protocol/errors.ts';
import type { KafkaEvents } from '../../../model/events.ts';
import { type GroupResponse, isCommit } from '../../../model/groups/served/exchange.ts';
import type { ServedGroup } from '../../../model/groups/served/served-group.ts';
import type { Report } from '../../contract.ts';
import { conversionUncommitted, heartbeatUnanswered } from '../excuses.ts';
import { responseEvidence } from './evidence.ts';
import { noFalseFencing, staleMemberRejected } from './properties.ts';

export const fencingWatch = (report: Report): EventHandlers<KafkaEvents> => ({
  'group response'([served, response]) {
    const { api, generation, group, memberId, node } = response.request;
    if (memberId === '' || api === 'LeaveGroup') return noCase;
    const stale = whyStale(served, response);
    if (stale !== null) atRisk(staleMemberRejected);
    const isWrong = stale === null ? isFencedFalsely(served, response) : isAccepted(response);
    if (!isWrong) return holds;
    const about = { node, group, memberId, api, generation };
    const evidence = [responseEvidence(response)] as const;
    const place = { atUs: response.atUs, partition: null, evidence };
    if (stale !== null) report(staleMemberRejected, { ...place, about: { ...about, why: stale } });
    else {
      const excusedBy = whyFenced(served, response);
      const error = errorName(response.code);
      report(noFalseFencing, { ...place, about: { ...about, error }, excusedBy });
    }
  },
});

const isAccepted = ({ code, request: { api } }: GroupResponse): boolean =>
  code === errorCode.none || (api === 'Heartbeat' && code === errorCode.rebalanceInProgress);

function whyStale(served: ServedGroup, { request }: GroupResponse): string | null {
  const { api, generation, groupGeneration, memberGeneration, memberId, received } = request;
  const gone = served.gone.get(memberId);
  const rejoinedOrder = served.identities.get(memberId)?.rejoinedOrder ?? -1;
  if (gone !== undefined && gone.order < received.order && rejoinedOrder <= gone.joinedOrder)
    return 'it had been removed';
  if (api === 'JoinGroup' || api === 'ConsumerGroupHeartbeat' || generation < 0) return null;
  if (api === 'OffsetCommit' && request.isBeforeAssignment) return 'it had no assignment yet';
  const current = isCommit(api) ? groupGeneration : Math.max(groupGeneration, memberGeneration);
  return generation < current ? `generation ${current} had begun` : null;
}

function isFencedFalsely(served: ServedGroup, { code, request }: GroupResponse): boolean {
  const { generation, memberGeneration, memberId } = request;
  const member = served.members.get(memberId);
  if (member === undefined || generation <= 0 || generation !== memberGeneration) return false;
  atRisk(noFalseFencing);
  if (member.identity.session !== null) {
    return code === errorCode.illegalGeneration && generation === served.generation;
  }
  const isFenced =
    code === errorCode.fencedMemberEpoch ||
    code === errorCode.staleMemberEpoch ||
    // Before version 6, this code stands for STALE_MEMBER_EPOCH.
    (code === errorCode.illegalGeneration && request.api === 'TxnOffsetCommit');
  // A static member that has left keeps its id under another epoch.
  const hasLeft = member.identity.leftOrder > member.identity.joinedOrder;
  return isFenced && !hasLeft && member.generation === generation;
}

function whyFenced(served: ServedGroup, { request }: GroupResponse): Excuse | null {
  if (served.members.get(request.memberId)!.identity.session !== null)
    return served.inDoubt.size > 0 ? conversionUncommitted : null;
  const { api, followsUnanswered, memberId } = request;
  // A commit can be verified while a later heartbeat changes the epoch.
  const isOvertaken = api !== 'ConsumerGroupHeartbeat' && served.unanswered.has(memberId);
  return followsUnanswered || isOvertaken ? heartbeatUnanswered : null;
}
