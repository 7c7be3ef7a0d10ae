/**
 * Verifies that an acknowledged commit is replicated, that a member starts exactly at a committed
 * offset, and that it commits nothing beyond what it was delivered. It does not verify deleted
 * topics, or responses that a deposed coordinator may have sent from memory.
 */
import type { Micros, Offset } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import type { Commit, Start, Stay } from '../../history/groups.ts';
import type { Poll } from '../../history/history.ts';
import type { GroupLog, ToldOffset } from '../../model/groups/group-log.ts';
import type { Case, Checker, Report } from '../contract.ts';
import { readsOnFrom } from '../delivery/left-behind.ts';
import { memberEvidence, operationEvidence, readEvidence } from '../evidence.ts';
import {
  committedOffsetDurable,
  noCommitPastRead,
  noReprocessingPastCommit,
} from './properties.ts';
import { isOfOther } from './unclear.ts';

export const checkCommits: Checker = (given, report) => {
  if (given.history.groups.stays.length === 0) return;
  checkAcknowledged(given, report);
  checkTold(given, report);
  checkWatched(given, report);
  checkReading(given, report);
};

function checkAcknowledged(given: Case, report: Report): void {
  const { groups, history } = given;
  for (const commit of history.groups.commits) {
    const { completedUs, invokedUs, isTransactional, offsets, outcome, stay: id } = commit;
    if (outcome !== 'ok') continue;
    const untilUs = isTransactional ? given.endUs : completedUs;
    const stay = history.groups.stays[id]!;
    const log = groups.find(stay.group);
    for (const { offset, partition } of offsets) {
      if (isOfOther(given, partition)) continue;
      const records = log?.between(partition, invokedUs, untilUs) ?? [];
      // Who resets what is committed resets what a transaction is about to commit, too.
      const isThere = (told: ToldOffset): boolean =>
        told.offset === offset || (isTransactional && told.isReset);
      if (records.some(isThere)) continue;
      const { group } = stay;
      report(committedOffsetDurable, {
        about: { group, partition, owed: offset, told: -1, how: 'its coordinators replicated' },
        atUs: completedUs,
        partition,
        evidence: [memberEvidence(stay, 'committed', { atUs: completedUs, partition, offset })],
      });
    }
  }
}

function checkTold(given: Case, report: Report): void {
  const { groups, history } = given;
  const { ownership, starts, stays } = history.groups;
  const told = new Map<string, Micros>();
  let next = 0;
  for (const start of starts) {
    const { atUs, committed, partition } = start;
    for (; next < ownership.length && ownership[next]!.atUs <= atUs; next++) {
      const change = ownership[next]!;
      if (change.does !== 'assigned') continue;
      for (const each of change.partitions) told.set(`${change.stay}/${each}`, change.atUs);
    }
    const stay = stays[start.stay]!;
    const askedUs = told.get(`${start.stay}/${partition}`);
    const log = groups.find(stay.group);
    if (askedUs === undefined || log === undefined) continue;
    const answer = committed ?? -1;
    const owed = owedInstead(given, log, { partition, askedUs, atUs, answer });
    if (owed === null) continue;
    const how = `${stay.by} received`;
    report(committedOffsetDurable, {
      about: { group: stay.group, partition, owed, told: answer, how },
      atUs,
      partition,
      evidence: [memberEvidence(stay, 'began', { atUs, partition, offset: answer })],
    });
  }
}

/** Who asks for all that a group has committed hears nothing of a partition without an offset. */
function checkWatched(given: Case, report: Report): void {
  for (const operation of given.history.operations.all) {
    const { about, by, completedUs: atUs, invokedUs: askedUs, kind, result } = operation;
    if (kind !== 'read-commits' || result === null) continue;
    const group = about.group as string;
    const log = given.groups.find(group);
    if (log === undefined) continue;
    for (const partition of log.partitions) {
      const answer = (result[partition] ?? -1) as Offset;
      const owed = owedInstead(given, log, { partition, askedUs, atUs, answer });
      if (owed === null) continue;
      report(committedOffsetDurable, {
        about: { group, partition, owed, told: answer, how: `${by} received` },
        atUs,
        partition,
        evidence: [operationEvidence(operation)],
      });
    }
  }
}

interface Answered {
  readonly partition: string;
  readonly askedUs: Micros;
  readonly atUs: Micros;
  /** −1: nothing is committed. */
  readonly answer: Offset;
}

/** What was in force when it was asked; null where the answer may be so. */
function owedInstead(given: Case, log: GroupLog, answered: Answered): Offset | null {
  const { answer, askedUs, atUs, partition } = answered;
  if (isOfOther(given, partition)) return null;
  if (given.groups.coordinators.formerUntilUs(log.coordinator, atUs) > askedUs) return null;
  const owed = log.inForce(partition, askedUs);
  if (owed >= 0) atRisk(committedOffsetDurable);
  const later = log.between(partition, askedUs, atUs);
  return answer === owed || later.some(({ offset }) => offset === answer) ? null : owed;
}

/** How far a member has come in a partition since it began. */
interface Cursor {
  /** −1 where it begins by its reset policy, and has been handed nothing. */
  next: Offset;
  /** Nothing has been handed over since. */
  start: Start | null;
}

function checkReading(given: Case, report: Report): void {
  const { groups, polls } = given.history;
  const cursors = new Map<string, Cursor>();
  const { commits, starts } = groups;
  let [nextStart, nextPoll] = [0, 0];
  const goOnTo = (atUs: Micros): void => {
    for (;;) {
      const start = starts[nextStart];
      const poll = polls[nextPoll];
      const startUs = start?.atUs ?? Number.POSITIVE_INFINITY;
      const pollUs = poll?.atUs ?? Number.POSITIVE_INFINITY;
      if (Math.min(startUs, pollUs) > atUs || (start === undefined && poll === undefined)) return;
      if (start !== undefined && startUs <= pollUs) {
        nextStart++;
        cursors.set(`${start.stay}/${start.partition}`, { next: start.position, start });
      } else if (poll !== undefined) {
        nextPoll++;
        readOn(given, cursors.get(`${poll.stay}/${poll.partition}`), poll, report);
      }
    }
  };
  for (const commit of commits) {
    goOnTo(commit.invokedUs);
    checkCommit(given, cursors, commit, report);
  }
  goOnTo(given.endUs);
}

function readOn(given: Case, cursor: Cursor | undefined, poll: Poll, report: Report): void {
  if (cursor === undefined || poll.offsets.length === 0) return;
  const { start } = cursor;
  cursor.start = null;
  const first = poll.offsets[0]!;
  const { atUs, partition } = poll;
  if (start !== null && start.committed !== null && !isOfOther(given, partition)) {
    atRisk(noReprocessingPastCommit);
    // Who was left behind by a deletion begins where the log of the next leader does, maybe before.
    const isBefore = first < start.position && start.position >= given.deletedBelow(partition);
    const isWrong = isBefore || missing(given, start, start.position, first) >= 0;
    const stay = given.history.groups.stays[start.stay]!;
    const { by, group } = stay;
    if (isWrong)
      report(noReprocessingPastCommit, {
        about: { group, partition, by, committed: start.committed, began: first },
        atUs,
        partition,
        evidence: [
          memberEvidence(stay, 'began', { atUs: start.atUs, partition, offset: start.position }),
          memberEvidence(stay, 'read', { atUs, partition, offset: first }),
        ],
      });
  }
  cursor.next = poll.offsets.at(-1)! + 1;
}

function checkCommit(
  given: Case,
  cursors: ReadonlyMap<string, Cursor>,
  { invokedUs, offsets, outcome, stay: id }: Commit,
  report: Report,
): void {
  if (outcome !== 'ok') return;
  const stay: Stay = given.history.groups.stays[id]!;
  for (const { offset, partition } of offsets) {
    const cursor = cursors.get(`${id}/${partition}`);
    if (cursor === undefined || cursor.next < 0 || isOfOther(given, partition)) continue;
    atRisk(noCommitPastRead);
    const missed = missing(given, { partition, stay: id }, cursor.next, offset);
    if (missed < 0) continue;
    const { by, group } = stay;
    const seen = given.order.partitions.get(partition)!.byOffset.get(missed)!;
    report(noCommitPastRead, {
      about: { group, partition, by, offset, missed },
      atUs: invokedUs,
      partition,
      evidence: [
        readEvidence(partition, missed, seen),
        memberEvidence(stay, 'committed', { atUs: invokedUs, partition, offset }),
      ],
    });
  }
}

/** The first record that is known to stand between; −1: none. */
function missing(
  given: Case,
  reader: { readonly partition: string; readonly stay: number },
  from: Offset,
  to: Offset,
): Offset {
  const { partition } = reader;
  const known = given.order.partitions.get(partition)?.byOffset;
  if (known === undefined) return -1;
  for (let offset = readsOnFrom(given, reader, from); offset < to; offset++) {
    if (known.has(offset) && !given.isCompacted(partition, offset)) return offset;
  }
  return -1;
}
