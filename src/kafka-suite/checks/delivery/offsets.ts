/**
 * Verifies that each offset has one value and each value one offset. It does not verify their
 * order, which `order.ts` does.
 */
import { atRisk } from '../../../base/mark.ts';
import type { Excuse } from '../../../harness/check/excuse.ts';
import type { Send } from '../../history/history.ts';
import { areNamesakes, isSuccessor } from '../../model/incarnations.ts';
import type { Place } from '../../model/version-order.ts';
import type { Case, Checker, Report } from '../contract.ts';
import { placeEvidence, readEvidence, sendEvidence } from '../evidence.ts';
import { producerStateDeleted, retriedInNewTopic } from './excuses.ts';
import {
  consistentRead,
  deletedDataReturned,
  duplicate,
  inconsistentOffsets,
} from './properties.ts';

/**
 * `consistent-read`: two readers saw two values at one offset. `inconsistent-offsets`: an
 * acknowledgement names an offset at which another value stands, though the acknowledged value
 * itself was read elsewhere (a value that nobody ever read is lost, see losses.ts), or two
 * acknowledgements of values that were read name one offset. `duplicate`: one value was read at two
 * offsets. `deleted-data-returned`: in a topic and in another one of its name.
 */
export const checkOffsets: Checker = (given, report) => {
  checkConflictingReads(given, report);
  checkAcknowledgedOffsets(given, report);
  checkDuplicates(given, report);
  if (mayReturn(given)) atRisk(deletedDataReturned);
};

function checkConflictingReads({ order }: Case, report: Report): void {
  for (const { partition, offset, first, later } of order.conflicts) {
    report(consistentRead, {
      about: { partition, offset, first: first.value, later: later.value },
      atUs: later.atUs,
      partition,
      evidence: [readEvidence(partition, offset, first), readEvidence(partition, offset, later)],
    });
  }
}

function checkAcknowledgedOffsets({ history, order, epochsOf }: Case, report: Report): void {
  for (const send of history.sends) {
    if (send.outcome !== 'ok' || send.offset < 0) continue; // no case
    const { value, offset } = send;
    const place = order.placeOf[value];
    if (place === undefined) continue; // no case
    const partition = send.partition!;
    if (epochsOf(partition) > 1)
      atRisk(inconsistentOffsets, { partition, producer: send.producer });
    const standing = order.partitions.get(partition)?.byOffset.get(offset);
    if (standing === undefined || standing.value === value) continue; // holds
    report(inconsistentOffsets, {
      about: { value, partition, offset, standing: standing.value },
      atUs: send.completedUs,
      partition,
      producer: send.producer,
      evidence: [
        sendEvidence(send),
        placeEvidence(value, place),
        readEvidence(partition, offset, standing),
      ],
    });
  }
}

function checkDuplicates(given: Case, report: Report): void {
  const { history, order } = given;
  for (const { value, place } of order.furtherPlaces) {
    const send: Send | undefined = history.sends[value];
    const first = order.placeOf[value]!;
    const isInNamesake = areNamesakes(first.partition, place.partition);
    if (isInNamesake && reportReturn(value, send, [first, place], report)) continue; // reported
    report(duplicate, {
      about: {
        value,
        first: first.partition,
        firstOffset: first.offset,
        second: place.partition,
        offset: place.offset,
      },
      atUs: place.atUs,
      partition: place.partition,
      ...(send === undefined ? {} : { producer: send.producer }),
      excusedBy: isInNamesake ? retriedInNewTopic : whyForgotten(given, first, place),
      evidence: [
        placeEvidence(value, first),
        placeEvidence(value, place),
        ...(send === undefined ? [] : [sendEvidence(send)]),
      ],
    });
  }
}

function whyForgotten({ deletedBelow }: Case, a: Place, b: Place): Excuse | null {
  const [lower, higher] = a.offset < b.offset ? [a, b] : [b, a];
  const wasDeleted = lower.offset < deletedBelow(lower.partition, higher.atUs);
  return a.partition === b.partition && wasDeleted ? producerStateDeleted : null;
}

/** Something was acknowledged in a topic that is gone, and a later one of its name was read. */
function mayReturn({ history, order, isDeleted }: Case): boolean {
  const read = [...order.partitions.keys()];
  const left = new Set<string>();
  for (const { outcome, partition } of history.sends)
    if (outcome === 'ok' && partition !== null && isDeleted(partition)) left.add(partition);
  return [...left].some((gone) => read.some((later) => isSuccessor(later, gone)));
}

/** Reports a value in a later topic than the one that acknowledged it. Returns whether it did. */
function reportReturn(
  value: number,
  send: Send | undefined,
  places: readonly Place[],
  report: Report,
): boolean {
  if (send === undefined || send.outcome !== 'ok' || send.partition === null) return false;
  const acknowledged = send.partition;
  const later = places.filter(({ partition }) => isSuccessor(partition, acknowledged));
  for (const place of later) {
    report(deletedDataReturned, {
      about: { value, acknowledged, found: place.partition, offset: place.offset },
      atUs: place.atUs,
      partition: place.partition,
      evidence: [sendEvidence(send), placeEvidence(value, place)],
    });
  }
  return later.length > 0;
}
