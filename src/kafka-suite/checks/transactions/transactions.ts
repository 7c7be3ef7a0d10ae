/**
 * Verifies that consumers read no aborted or uncommitted value, that a transaction is atomic, and
 * that a later transaction does not precede an earlier one. It does not verify the order of
 * concurrent transactions, which Kafka may interleave, or records that were deleted.
 */
import { atRisk } from '../../../base/mark.ts';
import type { Send } from '../../history/history.ts';
import type { Transaction } from '../../history/transactions.ts';
import type { Place } from '../../model/version-order.ts';
import type { Case, Checker, Report } from '../contract.ts';
import { placeEvidence, sendEvidence } from '../evidence.ts';
import {
  abortedRead,
  lastStableOffsetProgresses,
  precommittedRead,
  tornTransaction,
  writeCycle,
} from './properties.ts';

export const checkTransactions: Checker = (given, report) => {
  const { all } = given.history.transactions;
  if (all.length === 0) return;
  const isLeft = all.some(({ outcome }) => outcome === 'info' || outcome === 'pending');
  if (isLeft) atRisk(lastStableOffsetProgresses);
  for (const transaction of all) {
    checkReads(transaction, given, report);
    checkWhole(transaction, given, report);
  }
  checkWrites(given, report);
};

const nameOf = ({ id, transactionalId }: Transaction): string => `${transactionalId}, ${id}`;

function checkReads(transaction: Transaction, { history, order }: Case, report: Report): void {
  const { endingUs, outcome, values } = transaction;
  if (outcome === 'fail' && values.length > 0) atRisk(abortedRead);
  if (values.length > 0) atRisk(precommittedRead);
  for (const value of values) {
    const place = order.placeOf[value];
    const isEarly = place !== undefined && (endingUs < 0 || place.atUs < endingUs);
    if (place === undefined || (outcome !== 'fail' && !isEarly)) continue;
    const { atUs, offset, partition } = place;
    report(outcome === 'fail' ? abortedRead : precommittedRead, {
      about: { value, partition, offset, transaction: nameOf(transaction) },
      atUs,
      partition,
      evidence: [placeEvidence(value, place), sendEvidence(history.sends[value]!)],
    });
  }
}

/** Nothing is owed of topics that are gone, and of what retention has taken. */
function checkWhole(transaction: Transaction, given: Case, report: Report): void {
  const { history, order } = given;
  const { outcome, values } = transaction;
  // Aborted ones are told as such, and committed ones by what was acknowledged.
  if (outcome === 'fail') return;
  if (values.length > 1) atRisk(tornTransaction);
  const read = values.find((value) => order.placeOf[value] !== undefined);
  if (read === undefined) return;
  const missing = values.find((value) => order.placeOf[value] === undefined);
  if (missing === undefined || mayBeGone(history.sends[missing]!, given)) return;
  const place = order.placeOf[read] as Place;
  report(tornTransaction, {
    about: { transaction: nameOf(transaction), read, missing },
    atUs: place.atUs,
    partition: place.partition,
    evidence: [placeEvidence(read, place), sendEvidence(history.sends[missing]!)],
  });
}

/** It was compacted, or its topic was deleted, or has lost its oldest records. */
function mayBeGone({ offset, partition, topic }: Send, given: Case): boolean {
  const { deletedBelow, guarantees, isCompacted, isDeleted } = given;
  if (offset >= 0 && partition !== null)
    return (
      isDeleted(partition) || offset < deletedBelow(partition) || isCompacted(partition, offset)
    );
  // Nobody knows where one stands that was never acknowledged. Whichever topic of its name was
  // deleted, the first was.
  if (isDeleted(`${topic}-0`) || guarantees.topics.get(topic)?.isCompacted === true) return true;
  return given.shortened.has(topic);
}

/** Along each partition: nobody stands behind one that began after it had ended. */
function checkWrites({ history, order }: Case, report: Report): void {
  const { all } = history.transactions;
  for (const { byOffset, partition } of order.partitions.values()) {
    /** Of all records behind the present one: that whose transaction ended first. */
    let earliest: {
      readonly value: number;
      readonly offset: number;
      readonly endedUs: number;
    } | null = null;
    const offsets = [...byOffset.keys()].sort((a, b) => b - a);
    for (const offset of offsets) {
      const { value } = byOffset.get(offset)!;
      const transaction = all[history.sends[value]?.transaction ?? -1];
      if (transaction === undefined) continue;
      if (earliest !== null) atRisk(writeCycle);
      if (earliest !== null && earliest.endedUs < transaction.beganUs) {
        const about = { partition, first: earliest.value, second: value };
        report(writeCycle, {
          about: { ...about, offset, later: earliest.offset },
          atUs: transaction.beganUs,
          partition,
          evidence: [
            sendEvidence(history.sends[earliest.value]!),
            sendEvidence(history.sends[value]!),
          ],
        });
        return;
      }
      const { endedUs, outcome } = transaction;
      const isSooner = earliest === null || endedUs < earliest.endedUs;
      if (outcome === 'ok' && isSooner) earliest = { value, offset, endedUs };
    }
  }
}
