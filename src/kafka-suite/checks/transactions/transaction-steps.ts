/**
 * Verifies the state transitions of each transactional id. It does not verify that a transaction
 * ends on time.
 */
import { atRisk } from '../../../base/mark.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import type { TransactionObservation } from '../../../kafka/observation.ts';
import type { SeenOf } from '../../model/seen.ts';
import type { Invariant, Report } from '../contract.ts';
import { eventEvidence } from '../evidence.ts';
import { legalTransactionTransitions } from './properties.ts';

/**
 * `legal-transaction-transitions`: each state of a transactional id follows from the one before,
 * also from one coordinator to the next (KIP-98). An id has one change under way at a time, so that
 * who loads it finds the last one that was told, or the next.
 */
export function transactionSteps(report: Report): Invariant {
  const newest = new Map<string, SeenOf<'transaction'>>();
  return {
    on: {
      transaction(seen) {
        const { coordinator: partition, leaderEpoch, transactionalId } = seen.observation;
        const before = newest.get(transactionalId);
        // One that was deposed goes on until it hears of it.
        if (leaderEpoch < (before?.observation.leaderEpoch ?? -1)) return noCase;
        newest.set(transactionalId, seen);
        if (before === undefined) return noCase;
        if (before.observation.leaderEpoch < leaderEpoch)
          atRisk(legalTransactionTransitions, { partition });
        if (follows(before.observation, seen.observation)) return holds;
        report(legalTransactionTransitions, {
          about: {
            transactionalId,
            before: inWords(before.observation),
            now: inWords(seen.observation),
          },
          atUs: seen.atUs,
          partition,
          evidence: [eventEvidence(before), eventEvidence(seen)],
        });
      },
    },
  };
}

/** To abort where nothing is open is no mistake (KIP-890). */
const whenClosed = ['Empty', 'Ongoing', 'PrepareAbort'];

const next: Readonly<Record<string, readonly string[]>> = {
  Empty: whenClosed,
  Ongoing: ['PrepareCommit', 'PrepareAbort'],
  PrepareCommit: ['CompleteCommit'],
  PrepareAbort: ['CompleteAbort'],
  CompleteCommit: whenClosed,
  CompleteAbort: whenClosed,
};

function follows(before: TransactionObservation, now: TransactionObservation): boolean {
  // Nothing expires that still has markers to come.
  if (now.status === 'Dead')
    return before.status !== 'Ongoing' && !before.status.startsWith('Prepare');
  if (now.producerId !== before.producerId) return true;
  if (now.producerEpoch < before.producerEpoch) return false;
  if (now.status !== before.status && !next[before.status]?.includes(now.status)) return false;
  // Each partition is to get its marker.
  return (
    now.status.startsWith('Complete') ||
    before.partitions.every((one) => now.partitions.includes(one))
  );
}

const inWords = ({ partitions, producerEpoch, status }: TransactionObservation): string =>
  `${status} in epoch ${producerEpoch} with ${partitions.join(' ') || 'no partitions'}`;
