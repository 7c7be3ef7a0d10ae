/**
 * Verifies that an acknowledged commit from outside the group is replicated, and that an aborted
 * one replaces nothing. It does not verify the order of a transactional commit and one made while
 * that transaction was open.
 */
import type { Offset } from '../../../base/ids.ts';
import { skipped } from '../../../base/mark.ts';
import type { Excuse } from '../../../harness/check/excuse.ts';
import { holds, reported } from '../../../harness/check/exit.ts';
import type { Operation } from '../../history/operations.ts';
import type { Case, Checker, Report } from '../contract.ts';
import { operationEvidence } from '../evidence.ts';
import { laterCommitWins, sameOffsetCommitted } from './excuses.ts';
import { committedOffsetDurable } from './properties.ts';
import { whyAmbiguous } from './unclear.ts';

type LoneCommit = {
  readonly group: string;
  readonly topic: string;
  readonly partitions: number;
  readonly offset: Offset;
  /** Null without a transaction. */
  readonly ends: 'commit' | 'abort' | 'never' | null;
};

const commitOf = ({ about }: Operation): LoneCommit => about as LoneCommit;

/** By its producer, or by its coordinator when its time is up. */
const isAborted = ({ ends }: LoneCommit): boolean => ends === 'abort' || ends === 'never';

export const checkLoneCommits: Checker = (given, report) => {
  const all = given.history.operations.all.filter(({ kind }) => kind === 'commit-alone');
  const wanted = new Set(all.map(commitOf).flatMap((one) => (isAborted(one) ? [] : one.offset)));
  for (const operation of all) {
    const commit = commitOf(operation);
    const { offset, partitions, topic } = commit;
    if (!isAborted(commit) && operation.outcome !== 'ok') continue; // no case
    if (isAborted(commit) && wanted.has(offset)) {
      skipped(committedOffsetDurable, sameOffsetCommitted);
      continue;
    }
    for (let index = 0; index < partitions; index++)
      checkOne(given, operation, `${topic}-${index}`, report);
  }
};

function checkOne(given: Case, operation: Operation, partition: string, report: Report): void {
  const { ends, group, offset } = commitOf(operation);
  const { completedUs, invokedUs } = operation;
  const log = given.groups.find(group);
  const since = log?.between(partition, invokedUs, ends === null ? completedUs : given.endUs) ?? [];
  const own = since.find((told) => told.offset === offset);
  const say = (
    atUs: number,
    about: { owed: Offset; told: Offset; how: string },
    excuse: Excuse | null = null,
  ): void =>
    report(committedOffsetDurable, {
      about: { group, partition, ...about },
      ...{ atUs, partition, group },
      excusedBy: excuse ?? whyAmbiguous(given, partition, Math.max(atUs, since[0]?.atUs ?? 0)),
      evidence: [operationEvidence(operation)],
    });
  if (isAborted(commitOf(operation))) {
    if (own === undefined) return holds;
    const owed = log?.inForce(partition, own.atUs - 1) ?? -1;
    say(own.atUs, { owed, told: offset, how: 'an aborted transaction sets' });
    return reported;
  }
  if (own !== undefined) return holds;
  // The other offset may be that of a transaction that was still open as well.
  const gaveWay = ends === 'commit' && since.some((told) => told.offset >= 0);
  const about = { owed: offset, told: -1, how: 'its coordinators replicated' };
  say(completedUs, about, gaveWay ? laterCommitWins : null);
}
