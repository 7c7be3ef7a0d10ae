/**
 * Verifies that consumers read no aborted or uncommitted value, that a transaction is atomic, and
 * that a later transaction does not precede an earlier one. It does not verify the order of
 * concurrent transactions, which Kafka may interleave.
 */
import { atRisk, type RiskPlace } from '../../../base/mark.ts';
import { microsToMs } from '../../../base/time.ts';
import type { Excuse } from '../../../harness/check/excuse.ts';
import { holds, noCase, reported } from '../../../harness/check/exit.ts';
import type { Transaction } from '../../history/transactions.ts';
import type { Place } from '../../model/version-order.ts';
import type { Case, Checker, Report } from '../contract.ts';
import { topicDeleted } from '../delivery/excuses.ts';
import { whyUnread } from '../delivery/removals.ts';
import { type Evidence, eventEvidence, placeEvidence, sendEvidence } from '../evidence.ts';
import {
  abortedRead,
  lastStableOffsetProgresses,
  precommittedRead,
  retriesErrors,
  tornTransaction,
  writeCycle,
} from './properties.ts';

export const checkTransactions: Checker = (given, report) => {
  const { all } = given.history.transactions;
  if (all.length === 0) return noCase;
  const left = all.find(({ endingUs, outcome }) => outcome === 'info' || endingUs < 0);
  if (left !== undefined) atRisk(lastStableOffsetProgresses, placeOf(left));
  for (const transaction of all) {
    checkReads(transaction, given, report);
    checkWhole(transaction, given, report);
    checkRetries(transaction, given, report);
  }
  checkWrites(given, report);
};

const nameOf = ({ id, transactionalId }: Transaction): string => `${transactionalId}, ${id}`;

/** The partition of its first acknowledged record. */
function placeOf({ places }: Transaction): RiskPlace {
  const [first] = places.values();
  return first ? { partition: first.partition } : {};
}

const markersOf = (transaction: Transaction, { markers }: Case): Evidence[] =>
  markers?.of(transaction).map(eventEvidence) ?? [];

function checkReads(transaction: Transaction, given: Case, report: Report): void {
  const { history, order } = given;
  const { endingUs, outcome, values } = transaction;
  if (outcome === 'fail' && values.length > 0) atRisk(abortedRead, placeOf(transaction));
  if (values.length > 0) atRisk(precommittedRead, placeOf(transaction));
  for (const value of values) {
    const place = order.placeOf[value];
    const isEarly = place !== undefined && (endingUs < 0 || place.atUs < endingUs);
    if (place === undefined || (outcome !== 'fail' && !isEarly)) continue; // holds
    const { atUs, offset, partition } = place;
    report(outcome === 'fail' ? abortedRead : precommittedRead, {
      about: { value, partition, offset, transaction: nameOf(transaction) },
      atUs,
      partition,
      evidence: [
        placeEvidence(value, place),
        sendEvidence(history.sends[value]!),
        ...markersOf(transaction, given),
      ],
    });
  }
}

function checkWhole(transaction: Transaction, given: Case, report: Report): void {
  const { history, order } = given;
  const { outcome, values } = transaction;
  // `aborted-read` covers a transaction that certainly failed.
  if (outcome === 'fail') return noCase;
  if (values.length > 1) atRisk(tornTransaction, placeOf(transaction));
  const read = values.find((value) => order.placeOf[value] !== undefined);
  if (read === undefined) return holds;
  const place = order.placeOf[read] as Place;
  for (const missing of values.filter((value) => order.placeOf[value] === undefined)) {
    const excusedBy = whyMissing(given, missing);
    report(tornTransaction, {
      about: { transaction: nameOf(transaction), read, missing },
      ...{ atUs: place.atUs, partition: place.partition, excusedBy },
      evidence: [
        placeEvidence(read, place),
        sendEvidence(history.sends[missing]!),
        ...(excusedBy ? [] : markersOf(transaction, given)),
      ],
    });
    if (excusedBy === null) return reported;
  }
}

/** Explains why nobody read a value that may be committed. One without an offset is not. */
export function whyMissing(given: Case, value: number): Excuse | null {
  const { sends, transactions } = given.history;
  const { outcome, transaction, partition, offset } = sends[value]!;
  if (outcome === 'fail') return null;
  if (partition !== null && offset >= 0) return whyUnread(given, partition, offset);
  const place = transactions.all[transaction ?? -1]?.places.get(value);
  if (place === null) return topicDeleted;
  return place === undefined ? null : whyUnread(given, place.partition, place.offset);
}

const retriable: readonly (string | null)[] = [
  'COORDINATOR_LOAD_IN_PROGRESS',
  'COORDINATOR_NOT_AVAILABLE',
  'NOT_COORDINATOR',
  'CONCURRENT_TRANSACTIONS',
];

function checkRetries(transaction: Transaction, { history }: Case, report: Report): void {
  const { beganUs, endedUs: atUs, error, retriesForUs, values } = transaction;
  if (retriesForUs === undefined || error === null || values.length === 0) return noCase;
  atRisk(retriesErrors);
  // A fast clock and the last backoff can each take a part of the time.
  if (!retriable.includes(error) || atUs - beganUs > retriesForUs / 3) return holds;
  const ms = Math.round(microsToMs(atUs - beganUs));
  report(retriesErrors, {
    ...{ about: { transaction: nameOf(transaction), error, ms }, atUs, partition: null },
    evidence: [sendEvidence(history.sends[values[0]!]!)],
  });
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
      if (transaction === undefined) continue; // no case
      if (earliest !== null) atRisk(writeCycle, { partition });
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
        return reported;
      }
      const { endedUs, outcome } = transaction;
      const isSooner = earliest === null || endedUs < earliest.endedUs;
      if (outcome === 'ok' && isSooner) earliest = { value, offset, endedUs };
    }
  }
}
