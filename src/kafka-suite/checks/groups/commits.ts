/**
 * Verifies that an acknowledged commit is replicated, and that a client is told the offset that is
 * committed. It does not verify where a member then reads, which `reading.ts` does.
 */
import type { Micros, Offset } from '../../../base/ids.ts';
import { atRisk, skipped } from '../../../base/mark.ts';
import type { Excuse } from '../../../harness/check/excuse.ts';
import { noCase } from '../../../harness/check/exit.ts';
import type { GroupLog } from '../../model/groups/group-log.ts';
import type { Case, Checker, Report } from '../contract.ts';
import { memberEvidence, operationEvidence } from '../evidence.ts';
import { assignmentUnseen, deposedCoordinator, offsetsMoved } from './excuses.ts';
import { wasAskedToMove } from './moved-offsets.ts';
import { committedOffsetDurable } from './properties.ts';
import { whyAmbiguous } from './unclear.ts';

export const checkCommits: Checker = (given, report) => {
  if (given.history.groups.stays.length === 0) return noCase;
  checkAcknowledged(given, report);
  checkTold(given, report);
  checkWatched(given, report);
};

function checkAcknowledged(given: Case, report: Report): void {
  const { groups, history } = given;
  for (const commit of history.groups.commits) {
    const { completedUs, invokedUs, isTransactional, offsets, outcome, stay: id } = commit;
    if (outcome !== 'ok') continue; // no case
    const untilUs = isTransactional ? given.endUs : completedUs;
    const stay = history.groups.stays[id]!;
    const log = groups.find(stay.group);
    for (const { offset, partition } of offsets) {
      const records = log?.between(partition, invokedUs, untilUs) ?? [];
      if (records.some((told) => told.offset === offset)) continue; // holds
      const { group } = stay;
      // A reset or removal also replaces the offset of a transaction that is still open.
      const reset = isTransactional ? records.find(({ isReset }) => isReset) : undefined;
      const wasMoved = reset && wasAskedToMove(given, { group, partition }, reset.atUs);
      const excusedBy = wasMoved
        ? offsetsMoved
        : whyAmbiguous(given, partition, reset?.atUs ?? completedUs);
      report(committedOffsetDurable, {
        about: { group, partition, owed: offset, told: -1, how: 'its coordinators replicated' },
        ...{ atUs: completedUs, partition, group, excusedBy },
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
      if (change.does !== 'assigned') continue; // no case
      for (const each of change.partitions) told.set(`${change.stay}/${each}`, change.atUs);
    }
    const stay = stays[start.stay]!;
    const askedUs = told.get(`${start.stay}/${partition}`);
    const log = groups.find(stay.group);
    if (askedUs === undefined || log === undefined) {
      skipped(committedOffsetDurable, assignmentUnseen);
      continue;
    }
    const answer = committed ?? -1;
    const wrong = whyWrong(given, log, { partition, askedUs, atUs, answer });
    if (wrong === null) continue; // holds
    const { owed, excusedBy } = wrong;
    const how = `${stay.by} received`;
    report(committedOffsetDurable, {
      about: { group: stay.group, partition, owed, told: answer, how },
      ...{ atUs, partition, group: stay.group, excusedBy },
      evidence: [memberEvidence(stay, 'began', { atUs, partition, offset: answer })],
    });
  }
}

/** Who asks for all that a group has committed hears nothing of a partition without an offset. */
function checkWatched(given: Case, report: Report): void {
  for (const operation of given.history.operations.all) {
    const { about, by, completedUs: atUs, invokedUs: askedUs, kind, result } = operation;
    if (kind !== 'read-commits' || result === null) continue; // no case
    const group = about.group as string;
    const log = given.groups.find(group);
    if (log === undefined) continue; // no case
    for (const partition of log.partitions) {
      const answer = (result[partition] ?? -1) as Offset;
      const wrong = whyWrong(given, log, { partition, askedUs, atUs, answer });
      if (wrong === null) continue; // holds
      const { owed, excusedBy } = wrong;
      report(committedOffsetDurable, {
        about: { group, partition, owed, told: answer, how: `${by} received` },
        ...{ atUs, partition, group, excusedBy },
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

interface Wrong {
  /** What was committed when the client asked. */
  readonly owed: Offset;
  readonly excusedBy: Excuse | null;
}

/** Null if that offset was committed at some time between the request and the response. */
function whyWrong(given: Case, log: GroupLog, answered: Answered): Wrong | null {
  const { answer: offset, askedUs, atUs, partition } = answered;
  const { group } = log;
  const owed = log.inForce(partition, askedUs);
  if (owed >= 0) atRisk(committedOffsetDurable, { group, partition });
  const later = log.between(partition, askedUs, atUs);
  if (offset === owed || later.some((told) => told.offset === offset)) return null;
  const isStale = given.deposedResponses.has(group, { partition, offset }, askedUs, atUs);
  return { owed, excusedBy: isStale ? deposedCoordinator : whyAmbiguous(given, partition, atUs) };
}
