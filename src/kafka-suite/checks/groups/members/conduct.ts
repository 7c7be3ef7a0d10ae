/**
 * Verifies that the built-in client keeps its commits in order, commits no record that is still
 * being processed, and gives up its partitions when its application stops polling. It does not
 * verify other clients.
 */

import type { Micros } from '../../../../base/ids.ts';
import { atRisk } from '../../../../base/mark.ts';
import { microsToMs } from '../../../../base/time.ts';
import type { Commit, Processed } from '../../../history/groups.ts';
import type { Case, Checker, Report } from '../../contract.ts';
import { memberEvidence } from '../../evidence.ts';
import { whyAmbiguous } from '../unclear.ts';
import { whyFrozen } from './frozen.ts';
import { commitsAfterProcessing, commitsInOrder, stalledMemberYields } from './properties.ts';

/** Timers that are due at the same time run in any order. */
const slackUs: Micros = 100_000;

export const checkConduct: Checker = (given, report) => {
  checkCommitOrder(given, report);
  const work = workOf(given.history);
  checkEarlyCommits(given, work, report);
  checkStalls(given, work, report);
};

function checkCommitOrder({ history: { groups } }: Case, report: Report): void {
  const last = new Map<number, Commit>();
  for (const commit of groups.commits) {
    if (commit.isTransactional || commit.outcome !== 'ok') continue; // no case
    const before = last.get(commit.stay);
    last.set(commit.stay, commit);
    if (before === undefined || before.completedUs <= commit.invokedUs) continue; // no case
    atRisk(commitsInOrder);
    if (before.completedUs <= commit.completedUs) continue; // holds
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

/** Records that a member polled at `fromUs`, and had processed at `atUs`. */
interface Work extends Processed {
  readonly fromUs: Micros;
}

/** Omits work that took no time. */
function workOf({ groups, polls }: Case['history']): Work[] {
  /** By member, partition and first offset, the last poll that returned those records. */
  const polledUs = new Map<string, Micros>();
  let next = 0;
  return groups.processed.flatMap((done) => {
    for (let poll = polls[next]; poll !== undefined && poll.atUs <= done.atUs; poll = polls[++next])
      if (poll.stay !== null)
        polledUs.set(`${poll.stay} ${poll.partition} ${poll.offsets[0]}`, poll.atUs);
    const fromUs = polledUs.get(`${done.stay} ${done.partition} ${done.offsets[0]}`) ?? done.atUs;
    return fromUs < done.atUs ? [{ fromUs, ...done }] : [];
  });
}

function checkEarlyCommits(given: Case, work: readonly Work[], report: Report): void {
  const { commits, stays } = given.history.groups;
  let next = 0;
  for (const { atUs, fromUs, offsets, partition, stay: id } of work.toSorted(
    (a, b) => a.fromUs - b.fromUs,
  )) {
    const stay = stays[id]!;
    const { by, group } = stay;
    const mode = given.guarantees.groups.get(group)?.commits;
    if (mode !== 'auto' && mode !== 'after') continue; // no case
    atRisk(commitsAfterProcessing, { group, partition });
    while ((commits[next]?.invokedUs ?? Infinity) < fromUs) next++;
    for (let at = next; (commits[at]?.invokedUs ?? Infinity) < atUs; at++) {
      const { invokedUs, offsets: committed, stay: own } = commits[at]!;
      const offset = committed.find((one) => one.partition === partition)?.offset;
      // Only the end of this poll certainly stems from it: a position can also move back.
      if (own !== id || offset !== offsets.at(-1)! + 1) continue; // holds
      report(commitsAfterProcessing, {
        about: { group, by, partition, offset },
        ...{ atUs: invokedUs, partition, group, excusedBy: whyAmbiguous(given, partition, atUs) },
        evidence: [
          memberEvidence(stay, 'committed', { atUs: invokedUs, partition, offset }),
          memberEvidence(stay, 'processed', { atUs, partition, offset: offset - 1 }),
        ],
      });
    }
  }
}

function checkStalls(given: Case, work: readonly Work[], report: Report): void {
  const { groups } = given.history;
  for (const { atUs, fromUs, offsets, partition, stay: id } of work) {
    const stay = groups.stays[id]!;
    // A static classic member only stops its heartbeats.
    const isStatic = stay.protocol === 'classic' && stay.instanceId !== null;
    const withinUs = stay.maxPollIntervalUs + (isStatic ? stay.sessionTimeoutUs : 0) + slackUs;
    if (atUs - fromUs <= withinUs) continue; // no case
    atRisk(stalledMemberYields);
    const hasYielded = groups.ownership.some(
      (one) =>
        one.stay === id &&
        one.does !== 'assigned' &&
        one.atUs >= fromUs &&
        one.atUs <= fromUs + withinUs,
    );
    if (hasYielded) continue; // holds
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
