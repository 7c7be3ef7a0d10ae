/**
 * Verifies that the built-in client keeps its commits in order, and gives up its partitions when
 * its application stops polling. It does not verify other clients.
 */
import type { Micros } from '../../../../base/ids.ts';
import { atRisk } from '../../../../base/mark.ts';
import { microsToMs } from '../../../../base/time.ts';
import type { Commit } from '../../../history/groups.ts';
import type { Case, Checker, Report } from '../../contract.ts';
import { memberEvidence } from '../../evidence.ts';
import { whyFrozen } from './frozen.ts';
import { commitsInOrder, stalledMemberYields } from './properties.ts';

/** Timers that are due at the same time run in any order. */
const slackUs: Micros = 100_000;

export const checkConduct: Checker = (given, report) => {
  checkCommitOrder(given, report);
  checkStalls(given, report);
};

function checkCommitOrder({ history: { groups } }: Case, report: Report): void {
  const last = new Map<number, Commit>();
  for (const commit of groups.commits) {
    if (commit.isTransactional || commit.outcome !== 'ok') continue;
    const before = last.get(commit.stay);
    last.set(commit.stay, commit);
    if (before === undefined || before.completedUs <= commit.invokedUs) continue;
    atRisk(commitsInOrder);
    if (before.completedUs <= commit.completedUs) continue;
    const stay = groups.stays[commit.stay]!;
    const { offset, partition } = before.offsets[0]!;
    const atUs = before.completedUs;
    report(commitsInOrder, {
      about: { group: stay.group, by: stay.by, partition, offset },
      ...{ atUs, partition },
      evidence: [memberEvidence(stay, 'committed', { atUs, partition, offset })],
    });
  }
}

function checkStalls(given: Case, report: Report): void {
  const { groups, polls } = given.history;
  /** By member, partition and first offset, the last poll that returned those records. */
  const polledUs = new Map<string, Micros>();
  let next = 0;
  for (const { atUs, offsets, partition, stay: id } of groups.processed) {
    for (let poll = polls[next]; poll !== undefined && poll.atUs <= atUs; poll = polls[++next])
      if (poll.stay !== null)
        polledUs.set(`${poll.stay} ${poll.partition} ${poll.offsets[0]}`, poll.atUs);
    const stay = groups.stays[id]!;
    const fromUs = polledUs.get(`${id} ${partition} ${offsets[0]}`) ?? atUs;
    // A static classic member only stops its heartbeats.
    const isStatic = stay.protocol === 'classic' && stay.instanceId !== null;
    const withinUs = stay.maxPollIntervalUs + (isStatic ? stay.sessionTimeoutUs : 0) + slackUs;
    if (atUs - fromUs <= withinUs) continue;
    atRisk(stalledMemberYields);
    const hasYielded = groups.ownership.some(
      (one) =>
        one.stay === id &&
        one.does !== 'assigned' &&
        one.atUs >= fromUs &&
        one.atUs <= fromUs + withinUs,
    );
    if (hasYielded) continue;
    const { by, group } = stay;
    const [busyMs, withinMs] = [microsToMs(atUs - fromUs), microsToMs(withinUs)];
    report(stalledMemberYields, {
      about: { group, by, partition, busyMs, withinMs },
      ...{ atUs, partition, excusedBy: whyFrozen(given, by, fromUs, fromUs + withinUs) },
      evidence: [
        memberEvidence(stay, 'read', { atUs: fromUs, partition, offset: offsets[0] ?? -1 }),
      ],
    });
  }
}
