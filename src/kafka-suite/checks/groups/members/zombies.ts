/**
 * Verifies that a member delivers no records once its session has ended after it was removed. It
 * allows twice the session, because clocks drift. It does not verify a member that never polls.
 */
import { atRisk } from '../../../../base/mark.ts';
import { microsToMs } from '../../../../base/time.ts';
import { holds, noCase } from '../../../../harness/check/exit.ts';
import type { OwnershipChange } from '../../../history/groups.ts';
import type { Poll } from '../../../history/history.ts';
import type { Case, Report } from '../../contract.ts';
import { memberEvidence } from '../../evidence.ts';
import { deposedCoordinator } from '../excuses.ts';
import { noSilentZombie } from '../properties.ts';

export function checkZombies(given: Case, report: Report): void {
  const { ownership } = given.history.groups;
  /** By stay and partition, what it was told last. */
  const told = new Map<string, OwnershipChange>();
  let next = 0;
  for (const poll of given.history.polls) {
    if (poll.stay === null) continue; // no case
    for (; next < ownership.length && ownership[next]!.atUs <= poll.atUs; next++) {
      const change = ownership[next]!;
      for (const partition of change.partitions) told.set(`${change.stay}/${partition}`, change);
    }
    const since = told.get(`${poll.stay}/${poll.partition}`);
    if (since?.does === 'assigned') checkZombie(given, poll, since, report);
  }
}

function checkZombie(given: Case, poll: Poll, since: OwnershipChange, report: Report): void {
  const { atUs, partition } = poll;
  const stay = given.history.groups.stays[since.stay]!;
  const { by, group } = stay;
  const { memberId } = since.signature;
  const outUs = given.groups.find(group)?.putOutUs(memberId, since.atUs) ?? Infinity;
  if (outUs >= atUs) return noCase;
  atRisk(noSilentZombie);
  const withinUs = 2 * stay.sessionTimeoutUs;
  if (atUs <= Math.max(outUs, since.atUs) + withinUs) return holds;
  const wasMisled = given.deposedResponses.has(group, { memberId }, atUs - withinUs, atUs);
  const [sinceMs, withinMs] = [microsToMs(atUs - outUs), microsToMs(withinUs)];
  report(noSilentZombie, {
    about: { group, partition, by, sinceMs, withinMs },
    ...{ atUs, partition, excusedBy: wasMisled ? deposedCoordinator : null },
    evidence: [
      memberEvidence(stay, 'owns', { atUs: since.atUs, partition }),
      memberEvidence(stay, 'read', { atUs, partition, offset: poll.offsets[0] ?? -1 }),
    ],
  });
}
