/**
 * Verifies that a producer's records are in the log in the order in which it sent them. It does not
 * verify order across producers or partitions.
 */
import { atRisk } from '../../../base/mark.ts';
import type { History, Send } from '../../history/history.ts';
import type { Case, Checker, Report } from '../contract.ts';
import { sendEvidence } from '../evidence.ts';
import { nonmonotonicSend, recordOrder } from './properties.ts';

/**
 * `nonmonotonic-send`: acknowledged sends of one producer to one partition have offsets that step
 * back, in the order they were sent. `record-order`: in the log itself, records of one producer and
 * key stand in another order than they were sent, those of unknown outcome included.
 */
export const checkOrder: Checker = (given, report) => {
  checkSends(given, report);
  checkRecords(given, report);
};

function checkSends({ history }: Case, report: Report): void {
  const latest = new Map<string, Send>();
  for (const send of history.sends) {
    if (send.outcome !== 'ok' || send.offset < 0) continue; // no case
    const { producer, completedUs } = send;
    const partition = send.partition!;
    const line = `${producer}/${send.incarnation}/${partition}`;
    const before = latest.get(line);
    latest.set(line, send);
    if (before !== undefined && send.invokedUs < before.completedUs)
      atRisk(nonmonotonicSend, { partition, producer });
    if (before === undefined || before.offset < send.offset) continue; // holds
    report(nonmonotonicSend, {
      about: {
        producer,
        partition,
        first: before.value,
        second: send.value,
        firstOffset: before.offset,
        secondOffset: send.offset,
      },
      atUs: completedUs,
      partition,
      producer,
      evidence: [sendEvidence(before), sendEvidence(send)],
    });
  }
}

function checkRecords({ history, order }: Case, report: Report): void {
  for (const { partition, byOffset, highestRead } of order.partitions.values()) {
    const latest = new Map<string, Send>();
    const met = new Set<number>();
    for (let offset = 0; offset <= highestRead; offset++) {
      const seen = byOffset.get(offset);
      const send = seen === undefined ? undefined : history.sends[seen.value];
      if (seen === undefined || send === undefined) continue; // no case
      const line = `${writerOf(history, send)}/${send.key}`;
      const before = latest.get(line);
      // A repeated value is a duplicate, which is checked elsewhere; its first place counts here.
      const isElsewhere = order.placeOf[send.value]!.partition !== partition;
      if (met.has(send.value) || (before !== undefined && isElsewhere)) continue; // no case
      met.add(send.value);
      latest.set(line, send);
      if (before !== undefined && wereTogether(before, send))
        atRisk(recordOrder, { partition, producer: send.producer });
      if (before === undefined || before.value < send.value) continue; // holds
      const { producer, key, value } = send;
      report(recordOrder, {
        about: { producer, partition, first: value, second: before.value, key, offset },
        atUs: seen.atUs,
        partition,
        producer,
        evidence: [sendEvidence(send), sendEvidence(before)],
      });
    }
  }
}

/** A new transactional id does not fence the old one, whose delayed writes can still arrive. */
function writerOf(history: History, { producer, incarnation, transaction }: Send): string {
  const id = history.transactions.all[transaction ?? -1]?.transactionalId ?? '';
  return `${producer}/${incarnation}/${id}`;
}

/** Both were under way at once; one that was never answered still is. */
function wereTogether(a: Send, b: Send): boolean {
  const [earlier, later] = a.invokedUs <= b.invokedUs ? [a, b] : [b, a];
  return earlier.completedUs < 0 || later.invokedUs < earlier.completedUs;
}
