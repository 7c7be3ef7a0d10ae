/**
 * Verifies that sends and transactions succeed once the cluster has healed. It does not verify
 * those that began earlier, or that their own record or application makes fail.
 */
import type { Micros } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import type { Send } from '../../history/history.ts';
import type { Case, Checker, Report } from '../contract.ts';
import { sendEvidence } from '../evidence.ts';
import { servesWhenCalm } from './properties.ts';

/** What a record or its application brings about: no cluster can help it. */
const ownFaults: ReadonlySet<string> = new Set([
  'MESSAGE_TOO_LARGE',
  'RECORD_LIST_TOO_LARGE',
  'INVALID_RECORD',
  'INVALID_TIMESTAMP',
  'closed',
]);

const fencings: ReadonlySet<string> = new Set(['PRODUCER_FENCED', 'INVALID_PRODUCER_EPOCH']);

export interface Calm {
  /** From when on all was well; Infinity where that never came. */
  fromUs(): Micros;
  /** Whether a topic is there at the end, whole, and was never led by who lacked records. */
  isServed(topic: string): boolean;
  /** A transaction that is open for so long may be aborted. */
  transactionTimeoutUs(): Micros;
}

export function calmSendsChecker(given: Calm): Checker {
  return ({ guarantees, history }, report) => {
    const calm = { ...given, isServed: once((topic) => given.isServed(topic)) };
    const calmUs = calm.fromUs();
    checkTransactions({ guarantees, history }, calm, report);
    const oldBatches = new Set<string>();
    for (const send of history.sends) {
      const { cause, invokedUs, outcome, producer, topic, transaction, value } = send;
      if (transaction !== null) continue;
      const hasFailed = outcome === 'fail' || outcome === 'info';
      if (invokedUs < calmUs) {
        if (hasFailed) oldBatches.add(batchOf(send));
        continue;
      }
      atRisk(servesWhenCalm);
      if (!hasFailed || ownFaults.has(cause ?? '') || !calm.isServed(topic)) continue;
      // It joined what had waited for long, and failed with it.
      if (oldBatches.has(batchOf(send))) continue;
      report(servesWhenCalm, {
        about: { by: `p${producer}`, value, topic, cause: cause ?? 'unknown' },
        atUs: send.completedUs,
        partition: null,
        evidence: [sendEvidence(send)],
      });
    }
  };
}

function checkTransactions(
  { guarantees, history }: Pick<Case, 'guarantees' | 'history'>,
  calm: Calm,
  report: Report,
): void {
  const calmUs = calm.fromUs();
  const heardFrom = new Set<string>();
  for (const transaction of history.transactions.all) {
    const { beganUs, by, endedUs, endingUs, error: cause, outcome, values } = transaction;
    // The last request of a dead process may have fenced its successor, who hears of it only now.
    const isOldNews = !heardFrom.has(by) && fencings.has(cause ?? '');
    // One that is aborted before anything of it was sent ends at once, and asks nobody.
    if (endedUs >= calmUs && endedUs > endingUs) heardFrom.add(by);
    if (isOldNews) continue;
    // One that commits for its group comes to nothing where the group has gone on.
    if (beganUs < calmUs || endingUs < 0 || by.startsWith('m')) continue;
    const hasFailed = outcome === 'fail' || outcome === 'info';
    if (!hasFailed || cause === asked || ownFaults.has(cause ?? '')) continue;
    if (cause === 'INVALID_PRODUCER_ID_MAPPING' && guarantees.transactionalIdsExpire) continue;
    if (endedUs - beganUs >= calm.transactionTimeoutUs()) continue;
    const sends = values.map((value) => history.sends[value]!);
    const [first] = sends;
    if (first === undefined || !sends.every(({ topic }) => calm.isServed(topic))) continue;
    const { topic, value } = first;
    report(servesWhenCalm, {
      about: { by, value, topic, cause: cause ?? 'unknown' },
      atUs: endedUs,
      partition: null,
      evidence: [sendEvidence(first)],
    });
  }
}

/** How a transaction fails that its application has aborted. */
const asked = 'aborted';

/** Asks once for each topic. */
function once(ask: (topic: string) => boolean): (topic: string) => boolean {
  const answers = new Map<string, boolean>();
  return (topic) => {
    const answer = answers.get(topic) ?? ask(topic);
    answers.set(topic, answer);
    return answer;
  };
}

/** Records of one batch fail at one time. */
const batchOf = ({ completedUs, producer, topic }: Send): string =>
  `${producer} ${topic} ${completedUs}`;
