/**
 * Verifies that acknowledged values are read, and failed ones are not. It does not verify sends
 * with an unknown outcome.
 */
import { atRisk } from '../../../base/mark.ts';
import type { Send } from '../../history/history.ts';
import { areNamesakes } from '../../model/incarnations.ts';
import type { Place, VersionOrder } from '../../model/version-order.ts';
import type { Case, Checker, Report } from '../contract.ts';
import { type Evidence, placeEvidence, readEvidence, sendEvidence } from '../evidence.ts';
import { failedRead, lostWrite, unseen } from './properties.ts';
import { whyUnread } from './removals.ts';

/**
 * `lost-write`: an acknowledged value lies below the highest offset read and was never read.
 * `unseen`: it lies above, though everything healed and the final reader caught up. `failed-read`
 * (G1a): a value was read whose send had certainly failed, or that nobody sent.
 */
export const checkLosses: Checker = (given, report) => {
  const { history, order } = given;
  for (const send of history.sends) {
    const place = order.placeOf[send.value];
    // What is read of aborted transactions is told as such.
    if (send.outcome === 'fail' && send.transaction !== null) continue; // no case
    if (send.outcome === 'fail') atRisk(failedRead);
    const isRead = place !== undefined && !isElsewhere(send, place, order);
    if (place !== undefined && send.outcome === 'fail')
      reportFailedRead(send.value, place, send, report);
    else if (!isRead && send.outcome === 'ok' && send.offset >= 0)
      reportUnread(send, given, report);
  }
  for (let value = history.sends.length; value < order.placeOf.length; value++) {
    const place = order.placeOf[value];
    if (place !== undefined) reportFailedRead(value, place, null, report);
  }
};

/** Read in another topic of the name only: a send may reach both, when it is repeated. */
function isElsewhere(send: Send, place: Place, { partitions }: VersionOrder): boolean {
  const { partition, offset } = send;
  if (partition === null || !areNamesakes(partition, place.partition)) return false;
  return partitions.get(partition)?.byOffset.get(offset)?.value !== send.value;
}

function reportUnread(send: Send, given: Case, report: Report): void {
  const { order, endUs } = given;
  const partition = send.partition!;
  const seen = order.partitions.get(partition);
  const highest = seen?.highestRead ?? -1;
  const standing = seen?.byOffset.get(send.offset);
  const { value, offset } = send;
  const acks = String(send.acks);
  const evidence: [Evidence, ...Evidence[]] = [
    sendEvidence(send),
    { is: 'highest-read', partition, offset: highest },
  ];
  if (standing !== undefined) evidence.push(readEvidence(partition, offset, standing));
  report(offset < highest ? lostWrite : unseen, {
    about: { value, partition, offset, acks, highest },
    atUs: endUs,
    partition,
    producer: send.producer,
    excusedBy: whyUnread(given, partition, offset),
    evidence,
  });
}

function reportFailedRead(value: number, place: Place, send: Send | null, report: Report): void {
  const { partition, offset, atUs } = place;
  report(failedRead, {
    about: { value, partition, offset, sent: send !== null },
    atUs,
    partition,
    evidence: [placeEvidence(value, place), ...(send === null ? [] : [sendEvidence(send)])],
  });
}
