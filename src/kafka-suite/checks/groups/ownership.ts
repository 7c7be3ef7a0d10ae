/**
 * Verifies that no two members believe that they own a partition, unless the group has rightly gone
 * on without one of them. It does not verify how long such a member goes on, which `zombies.ts`
 * does.
 */

import type { Micros } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import type { Excuse } from '../../../harness/check/excuse.ts';
import type { JoinGroupResponse } from '../../../kafka/protocol/apis/11-join-group.ts';
import { errorCode } from '../../../kafka/protocol/errors.ts';
import type { History } from '../../history/history.ts';
import type { MemberStep } from '../../history/member-steps.ts';
import { type Belief, Beliefs } from '../../model/groups/beliefs.ts';
import type { Case, Checker } from '../contract.ts';
import { eventEvidence, memberEvidence } from '../evidence.ts';
import { deposedCoordinator, memberRemoved, staticMemberOverdue } from './excuses.ts';
import { exclusiveOwnership } from './properties.ts';
import { codeIn } from './protocol/steps.ts';
import { whyAmbiguous } from './unclear.ts';

export const checkOwnership: Checker = (given, report) => {
  const owned = new Set<string>();
  new Beliefs(given.history.groups).advance((partition, second, others) => {
    const { group } = second.stay;
    const { atUs } = second.since;
    if (owned.has(`${group}/${partition}`)) atRisk(exclusiveOwnership, { group, partition });
    owned.add(`${group}/${partition}`);
    const generation = given.groups.find(group)?.generation ?? null;
    for (const first of others) {
      // A busy application hears of its assignment late, possibly after the next owner.
      const isLate =
        hasLostTo(given.history, first, second) || hasLostTo(given.history, second, first);
      report(exclusiveOwnership, {
        about: { group, partition, first: first.stay.by, second: second.stay.by },
        ...{ atUs, partition, group },
        excusedBy:
          whyOutdated(given, first, atUs) ??
          whyOutdated(given, second, atUs) ??
          whyAmbiguous(given, partition, atUs) ??
          (isLate ? staticMemberOverdue : null),
        evidence: [
          memberEvidence(first.stay, 'owns', { atUs: first.since.atUs, partition }),
          memberEvidence(second.stay, 'owns', { atUs, partition }),
          ...(generation === null ? [] : [eventEvidence(generation)]),
        ],
      });
    }
  });
};

/** Null if the group has counted on this member ever since it received its assignment. */
function whyOutdated(given: Case, { since, stay }: Belief, atUs: Micros): Excuse | null {
  const { group, maxPollIntervalUs, sessionTimeoutUs } = stay;
  const { memberId } = since.signature;
  const log = given.groups.find(group);
  if (log === undefined) return null;
  const wasWronged = given.served.unjustified.some(
    ({ member, served }) => served.group === group && member.identity.memberId === memberId,
  );
  if (wasWronged) return null;
  if (!log.wasMember(memberId, since.atUs, atUs)) return memberRemoved;
  // The application hears of an assignment at its next poll.
  const fromUs = since.atUs - sessionTimeoutUs - maxPollIntervalUs;
  const isOld =
    log.hasReturnedSince(since.signature, since.atUs) &&
    given.deposedResponses.has(group, { memberId }, fromUs, since.atUs);
  return isOld ? deposedCoordinator : null;
}

const hasLostTo = (history: History, owner: Belief, next: Belief): boolean =>
  missedRebalance(history, owner, next) && isOverdue(history, owner, next.since.atUs);

/** Whether it is a static classic member that did not join a generation up to the next owner's. */
function missedRebalance({ groups }: History, { since, stay }: Belief, next: Belief): boolean {
  if (stay.instanceId === null || stay.protocol !== 'classic') return false;
  const joined = new Set<number | undefined>();
  for (const step of groups.members.find((one) => one.stay === stay)?.steps ?? []) {
    if (step.is !== 'response' || step.request.api !== 'JoinGroup') continue; // no case
    // A late join is given the current generation, whose assignment was made without it.
    if (step.atUs <= next.since.atUs && step.request.overdueUs < since.atUs)
      joined.add((step.body as JoinGroupResponse | null)?.generationId);
  }
  for (let epoch = since.signature.epoch + 1; epoch <= next.since.signature.epoch; epoch++)
    if (!joined.has(epoch)) return true;
  return false;
}

/** Its application has been too busy to join again. */
function isOverdue({ groups, polls }: History, { since, stay }: Belief, atUs: Micros): boolean {
  const isOwn = (one: { readonly stay: number | null }): boolean => one.stay === stay.id;
  const poll = polls.findLast((one) => isOwn(one) && one.atUs <= atUs);
  const polledUs = poll?.atUs ?? atUs;
  // What it was handed before may be done in the very moment of that poll.
  const done = groups.processed
    .filter((one) => isOwn(one) && one.atUs >= polledUs && one.atUs <= atUs)
    .find((one) => one.partition === poll?.partition && one.offsets[0] === poll.offsets[0]);
  // It gives nothing up while it processes, commits or is in a listener.
  const spans = groups.commits.filter(isOwn).map(({ invokedUs, completedUs, outcome }) => ({
    fromUs: invokedUs,
    untilUs: outcome === 'pending' ? atUs : completedUs,
  }));
  spans.push(...groups.listeners.filter((one) => isOwn(one) && one.fromUs <= atUs));
  spans.push({ fromUs: polledUs, untilUs: done?.atUs ?? atUs });
  let busySinceUs = atUs;
  for (const { fromUs, untilUs } of spans.sort((a, b) => b.fromUs - a.fromUs)) {
    if (untilUs >= busySinceUs) busySinceUs = Math.min(busySinceUs, fromUs);
  }
  const notice = groups.members
    .find((one) => one.stay === stay)
    ?.steps.find((step) => step.atUs >= since.atUs && isRebalanceNotice(step));
  const hadNoChance = notice !== undefined && busySinceUs <= notice.atUs && notice.atUs < atUs;
  // The group waits from when its rebalance begins. A member hears of that a heartbeat later, and
  // may have taken more records meanwhile; if it had lost its coordinator, up to a session later.
  const unawareUs = hadNoChance
    ? stay.sessionTimeoutUs
    : Math.min(stay.sessionTimeoutUs / 3, stay.maxPollIntervalUs / 2);
  return atUs - busySinceUs >= stay.maxPollIntervalUs - unawareUs;
}

const isRebalanceNotice = (step: MemberStep): boolean =>
  step.is === 'response' &&
  step.request.api === 'Heartbeat' &&
  codeIn(step) === errorCode.rebalanceInProgress;
