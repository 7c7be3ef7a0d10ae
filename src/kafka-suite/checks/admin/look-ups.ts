/**
 * Verifies that a lookup by time returns a record that is not older, and skips no such record that
 * was committed before the request. It does not verify the records of a topic that
 * was created again under the same name.
 */

import { appendTo } from '../../../base/collections.ts';
import type { Offset, WallMs } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import type { Excuse } from '../../../harness/check/excuse.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import type { Send } from '../../history/history.ts';
import type { Operation } from '../../history/operations.ts';
import type { Case, Checker, Report } from '../contract.ts';
import { operationEvidence, sendEvidence } from '../evidence.ts';
import { lookupAfterTopicDeletion, lookupByDeposedLeader } from './excuses.ts';
import { timeLookUp } from './properties.ts';

/** What a look-up asked and was told; −1 for none. */
interface LookUp {
  readonly operation: Operation;
  readonly partition: string;
  readonly asked: WallMs;
  readonly offset: Offset;
  readonly timestamp: WallMs;
}

export const checkLookUps: Checker = (given, report) => {
  const lookUps = lookUpsOf(given);
  if (lookUps.length === 0) return noCase;
  const wanted = new Set(lookUps.map(({ partition }) => partition));
  const known = new Map<string, Send[]>();
  for (const send of given.history.sends) {
    const { partition } = send;
    if (partition === null || send.offset < 0 || !wanted.has(partition)) continue; // no case
    appendTo(known, partition, send);
  }
  for (const lookUp of lookUps) checkOne(lookUp, known.get(lookUp.partition) ?? [], given, report);
};

function lookUpsOf({ history }: Case): LookUp[] {
  const { all } = history.operations;
  return all.flatMap((operation): LookUp[] => {
    const { kind, outcome, about, result } = operation;
    if (kind !== 'look-up' || outcome !== 'ok' || result === null) return [];
    const { topic, index, asked } = about as { topic: string; index: number; asked: WallMs };
    const { offset, timestamp } = result as { offset: Offset; timestamp: WallMs };
    return [{ operation, partition: `${topic}-${index}`, asked, offset, timestamp }];
  });
}

function checkOne(lookUp: LookUp, sends: readonly Send[], given: Case, report: Report): void {
  const { operation, partition, asked, offset, timestamp } = lookUp;
  const { completedUs, invokedUs } = operation;
  const below = given.deletedBelow(partition, completedUs);
  const say = (missed: Send | null, excusedBy: Excuse | null = null): void =>
    report(timeLookUp, {
      about: {
        partition,
        asked,
        offset,
        timestamp,
        missed: missed?.offset ?? -1,
        missedTimestamp: missed?.timestamp ?? -1,
      },
      atUs: operation.completedUs,
      partition,
      excusedBy,
      evidence: [operationEvidence(operation), ...(missed === null ? [] : [sendEvidence(missed)])],
    });
  if (sends.some((send) => send.completedUs < operation.invokedUs))
    atRisk(timeLookUp, { partition });
  if (offset >= 0 && timestamp < asked) say(null);
  const missed = sends.filter(
    (send) =>
      send.acks === 'all' &&
      send.completedUs < invokedUs &&
      send.offset >= below &&
      send.timestamp >= asked &&
      !given.isCompacted(partition, send.offset, completedUs) &&
      (offset < 0 || send.offset < offset),
  );
  if (missed.length === 0) return holds;
  const knownUs = given.deposed.lacksSince(partition, invokedUs, completedUs);
  const known = missed.find((send) => send.completedUs < knownUs);
  if (given.isDeleted(partition, completedUs)) say(missed[0]!, lookupAfterTopicDeletion);
  else say(known ?? missed[0]!, known === undefined ? lookupByDeposedLeader : null);
}
