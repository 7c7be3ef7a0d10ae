/**
 * Verifies that members keep their sessions in a healthy cluster, and leave their groups when they
 * close. It does not verify other clients.
 */
import type { Micros } from '../../../../base/ids.ts';
import { atRisk } from '../../../../base/mark.ts';
import { microsToMs, secondsToMicros } from '../../../../base/time.ts';
import type { Excuse } from '../../../../harness/check/excuse.ts';
import { holds, noCase } from '../../../../harness/check/exit.ts';
import { latencyOf } from '../../../../harness/scenario/scenario.ts';
import { longestTailUs } from '../../../../sim/latency.ts';
import type { Stay } from '../../../history/groups.ts';
import type { ClusterSetting } from '../../../run/setting.ts';
import { memberEvidence } from '../../evidence.ts';
import { coordinatorMoved, memberStalled, slowNetwork } from '../excuses.ts';
import { leavesOnClose, memberKeepsSession } from './properties.ts';

/** Call it before the members close, and its result afterwards. */
export function watchClosing(experiment: ClusterSetting): () => void {
  const { history, model, plan, times, world } = experiment;
  if (plan.workload.client !== undefined || times.calmUs > world.now) return () => {};
  const live = history.groups.stays.filter((stay) => stay.ended === null);
  for (const stay of live) checkSession(experiment, stay);
  const before = live.flatMap((stay) => {
    const last = history.groups.ownership.findLast((one) => one.stay === stay.id);
    const identity = model.served.identityOf(stay.group, last?.signature.memberId ?? '');
    if (last?.does !== 'assigned' || identity === undefined) return [];
    const excuse = whyLate(experiment, stay, world.now);
    return [{ stay, identity, excuse, leftOrder: identity.leftOrder }];
  });
  return () => {
    for (const { excuse, identity, leftOrder, stay } of before)
      checkLeft(experiment, stay, identity.leftOrder > leftOrder, excuse);
  };
}

function whyLate(experiment: ClusterSetting, stay: Stay, atUs: Micros): Excuse | null {
  if (wasStalled(experiment, stay, atUs)) return memberStalled;
  return isFast(experiment, stay) ? null : slowNetwork;
}

function isFast({ scenario: { network } }: ClusterSetting, { sessionTimeoutUs }: Stay): boolean {
  const wayUs = network.latencyUs + network.jitterUs;
  return sessionTimeoutUs > 50 * wayUs && sessionTimeoutUs > 3 * longestTailUs(latencyOf(network));
}

/** Whether its application had not returned from a poll for too long shortly before that time. */
function wasStalled({ history }: ClusterSetting, stay: Stay, atUs: Micros): boolean {
  const { maxPollIntervalUs, sessionTimeoutUs } = stay;
  const polls = history.polls.filter((one) => one.stay === stay.id && one.atUs <= atUs);
  const done = history.groups.processed.filter((one) => one.stay === stay.id);
  const lastDone = new Map(done.map((one) => [`${one.partition} ${one.offsets[0]}`, one]));
  return polls.some(({ atUs: fromUs, offsets, partition }) => {
    if (fromUs < atUs - 3 * maxPollIntervalUs - sessionTimeoutUs) return false;
    const end = lastDone.get(`${partition} ${offsets[0]}`);
    const untilUs = end !== undefined && end.atUs >= fromUs ? end.atUs : atUs;
    return untilUs - fromUs >= maxPollIntervalUs / 2;
  });
}

function checkSession(experiment: ClusterSetting, stay: Stay): void {
  const { history, model, report, times, world } = experiment;
  const { by, group, id, sessionTimeoutUs } = stay;
  // A heartbeat that a fault has swallowed can still end a session.
  const fromUs = times.calmUs + sessionTimeoutUs + secondsToMicros(1);
  if (fromUs > world.now) return noCase;
  atRisk(memberKeepsSession);
  for (const { atUs, does, partitions, stay: own } of history.groups.ownership) {
    if (own !== id || does !== 'lost' || atUs < fromUs) continue; // no case
    const moved = hasMoved(model, stay, atUs) ? coordinatorMoved : null;
    report(memberKeepsSession, {
      about: { group, by, calmMs: microsToMs(atUs - times.calmUs) },
      ...{ atUs, partition: null },
      excusedBy: whyLate(experiment, stay, atUs) ?? moved,
      evidence: [memberEvidence(stay, 'owns', { atUs, partition: partitions[0] ?? '' })],
    });
  }
}

function hasMoved({ groups }: ClusterSetting['model'], stay: Stay, atUs: Micros): boolean {
  const coordinator = groups.find(stay.group)?.coordinator ?? '';
  return groups.coordinators.hasChanged(coordinator, atUs - 2 * stay.sessionTimeoutUs, atUs);
}

function checkLeft(
  { history, model, report }: ClusterSetting,
  stay: Stay,
  hasLeft: boolean,
  excuse: Excuse | null,
): void {
  const close = history.groups.closes.find((one) => one.stay === stay.id);
  // A close that runs out of time stops without leaving.
  if (close?.outcome !== 'ok' || close.completedUs - close.invokedUs >= close.withinUs)
    return noCase;
  atRisk(leavesOnClose);
  // With KIP-848, a static member announces that it will return.
  const isStatic = stay.instanceId !== null && stay.protocol === 'classic';
  if (hasLeft !== isStatic) return holds;
  const atUs = close.completedUs;
  const moved = hasMoved(model, stay, atUs) ? coordinatorMoved : null;
  report(leavesOnClose, {
    about: { group: stay.group, by: stay.by, isStatic },
    ...{ atUs, partition: null, excusedBy: excuse ?? moved },
    evidence: [memberEvidence(stay, 'closes', { atUs: close.invokedUs })],
  });
}
