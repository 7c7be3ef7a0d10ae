/**
 * Verifies that a coordinator removes a member only after it left, was replaced or missed a
 * timeout, and that it does remove a member that missed one. Time is measured on the coordinator's
 * clock. It does not verify the removal of a member from a group in which nobody sends requests.
 */
import type { Micros } from '../../../../base/ids.ts';
import { atRisk, skipped } from '../../../../base/mark.ts';
import { microsToMs, msToMicros } from '../../../../base/time.ts';
import type { EventHandlers } from '../../../../harness/check/channel.ts';
import { holds, noCase } from '../../../../harness/check/exit.ts';
import { errorCode } from '../../../../kafka/protocol/errors.ts';
import type { KafkaEvents } from '../../../model/events.ts';
import { type GroupResponse, isCommit } from '../../../model/groups/served/exchange.ts';
import type { Removal } from '../../../model/groups/served/removal.ts';
import type { ServedGroup, ServedMember } from '../../../model/groups/served/served-group.ts';
import type { Report } from '../../contract.ts';
import type { CheckContext } from '../../definition.ts';
import { eventEvidence } from '../../evidence.ts';
import { coordinatorReloaded } from '../excuses.ts';
import { responseEvidence } from './evidence.ts';
import { Overdue } from './overdue.ts';
import { evictedInTime, noEarlyEviction, staleMemberRejected } from './properties.ts';

export function sessionsWatch(context: CheckContext): EventHandlers<KafkaEvents> {
  const { report } = context;
  const overdue = new WeakMap<ServedGroup, Overdue<ServedMember>>();
  return {
    'member removed': (removal) => checkRemoval(removal, report),
    'group outdated': (what) =>
      skipped(what === 'write' ? noEarlyEviction : staleMemberRejected, coordinatorReloaded),
    'group response'([served, response]) {
      const { code, request } = response;
      // The coordinator may have failed to write a removal as well.
      if (code === errorCode.coordinatorNotAvailable) overdue.delete(served);
      if (code !== errorCode.none) return noCase;
      if (request.api !== 'Heartbeat' && !isCommit(request.api)) return noCase;
      const seen = overdue.get(served) ?? new Overdue();
      overdue.set(served, seen);
      for (const member of served.members.values())
        if (showsPresent(served, member, response))
          checkPresent(served, member, response, seen, context);
    },
  };
}

function checkRemoval({ atUs, cause, localUs, member, served, shownBy }: Removal, report: Report) {
  atRisk(noEarlyEviction);
  if (cause?.endsWith('timeout')) atRisk(evictedInTime);
  if (cause !== null) return holds;
  const { group, node } = served;
  const silentMs = microsToMs(localUs - member.renewedUs);
  const sessionMs = served.sessionOf(member).leastMs;
  const { memberId, rebalance } = member.identity;
  const rebalanceLeftMs = rebalance.leastMs - microsToMs(localUs - member.settledUs);
  report(noEarlyEviction, {
    about: { node, group, memberId, silentMs, sessionMs, rebalanceLeftMs },
    ...{ atUs, partition: null },
    evidence: ['request' in shownBy ? responseEvidence(shownBy) : eventEvidence(shownBy)],
  });
}

/**
 * A removal ends a classic generation at once. With KIP-848 it is a record, which is replicated
 * before any later commit.
 */
function showsPresent(served: ServedGroup, member: ServedMember, { request }: GroupResponse) {
  const storedIn = served.stored.get(member.identity.memberId);
  if (storedIn === undefined || served.identities.isClaimed(member.identity)) return false;
  if (storedIn < 0) return isCommit(request.api);
  return request.api === 'Heartbeat' && request.generation === storedIn;
}

function checkPresent(
  served: ServedGroup,
  member: ServedMember,
  response: GroupResponse,
  overdue: Overdue<ServedMember>,
  { report, momentOf }: CheckContext,
): void {
  const { memberId, rebalance } = member.identity;
  const sessionEndUs = member.heardUs + msToMicros(served.sessionOf(member).mostMs);
  const revokeByUs = (served.revoking.get(memberId) ?? Infinity) + msToMicros(rebalance.mostMs);
  const dueUs: Micros = Math.min(sessionEndUs, revokeByUs);
  const { localUs } = response.request.received;
  if (localUs <= dueUs || served.isWaiting(member)) return holds;
  const { group, node } = served;
  const late = overdue.lateness(member, dueUs, momentOf(node, response.atUs));
  if (late === null) return holds;
  const timeout = dueUs === sessionEndUs ? 'session' : 'rebalance';
  report(evictedInTime, {
    about: { node, group, memberId, timeout, lateMs: microsToMs(localUs - dueUs) },
    ...{ atUs: response.atUs, partition: null },
    evidence: [responseEvidence(response)],
    excusedBy: late.excusedBy,
  });
}
