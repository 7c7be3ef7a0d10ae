/**
 * Verifies that sends and transactions succeed once the cluster has healed. It does not verify
 * those that began earlier, or that their own record or application makes fail.
 */

import type { Micros } from '../../../base/ids.ts';
import { atRisk, skipped } from '../../../base/mark.ts';
import type { Excuse } from '../../../harness/check/excuse.ts';
import type { Send } from '../../history/history.ts';
import type { Case, Checker, Report } from '../contract.ts';
import { sendEvidence } from '../evidence.ts';
import {
  fencedByPredecessor,
  groupMovedOn,
  joinedEarlierBatch,
  topicGone,
  transactionalIdExpired,
  transactionOutlastedTimeout,
  transactionWithoutRecords,
} from './excuses.ts';
import { availableAfterRecovery } from './properties.ts';

/** What a record or its application brings about: no cluster can help it. */
const ownFaults: ReadonlySet<string> = new Set([
  'MESSAGE_TOO_LARGE',
  'RECORD_LIST_TOO_LARGE',
  'INVALID_RECORD',
  'INVALID_TIMESTAMP',
  'closed',
]);

const fencings: ReadonlySet<string> = new Set(['PRODUCER_FENCED', 'INVALID_PRODUCER_EPOCH']);

/** The errors with which a group coordinator rejects the offsets of a former member. */
const ofMembership: ReadonlySet<string> = new Set([
  'ILLEGAL_GENERATION',
  'UNKNOWN_MEMBER_ID',
  'FENCED_INSTANCE_ID',
  'FENCED_MEMBER_EPOCH',
  'STALE_MEMBER_EPOCH',
  'REBALANCE_IN_PROGRESS',
  'GROUP_ID_NOT_FOUND',
]);

/** How the commit of an offset in a deleted topic fails. */
const ofInputs: ReadonlySet<string> = new Set([
  'UNKNOWN_TOPIC_OR_PARTITION',
  'UNKNOWN_TOPIC_ID',
  'timeout',
]);

export interface Calm {
  /** From when on all was well; Infinity where that never came. */
  fromUs(): Micros;
  /** What had happened to a topic by then that can make sends fail. */
  whyDisrupted(topic: string, atUs: Micros): Excuse | null;
  /** Whether any topic had been deleted by then. A group member may have read from it. */
  hadDeletedTopic(atUs: Micros): boolean;
  /** Whether a coordinator had expired the transactional id by then. */
  hadExpired(transactionalId: string, atUs: Micros): boolean;
  /** The client setting under which sends can fail on a healthy cluster; null if there is none. */
  readonly allowedBy: string | null;
  /** A transaction that is open for so long may be aborted. */
  transactionTimeoutUs(): Micros;
}

export function calmSendsChecker(calm: Calm): Checker {
  return ({ guarantees, history }, report) => {
    const calmUs = calm.fromUs();
    checkTransactions({ guarantees, history }, calm, report);
    const oldBatches = new Set<string>();
    for (const send of history.sends) {
      const { cause, invokedUs, outcome, producer, topic, transaction, value } = send;
      if (transaction !== null) continue; // no case
      const hasFailed = outcome === 'fail' || outcome === 'info';
      if (invokedUs < calmUs) {
        if (hasFailed) oldBatches.add(batchOf(send));
        continue; // no case
      }
      atRisk(availableAfterRecovery);
      if (!hasFailed || ownFaults.has(cause ?? '')) continue; // holds
      const joined = oldBatches.has(batchOf(send)) ? joinedEarlierBatch : null;
      report(availableAfterRecovery, {
        excusedBy: calm.whyDisrupted(topic, send.completedUs) ?? joined,
        allowedBy: calm.allowedBy,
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
    const isFirst = !heardFrom.has(by);
    // One that is aborted before anything of it was sent ends at once, and asks nobody.
    if (endedUs >= calmUs && endedUs > endingUs) heardFrom.add(by);
    if (beganUs < calmUs || endingUs < 0) continue; // no case
    const hasFailed = outcome === 'fail' || outcome === 'info';
    if (!hasFailed || cause === asked || ownFaults.has(cause ?? '')) continue; // holds
    const sends = values.map((value) => history.sends[value]!);
    const [first] = sends;
    if (first === undefined) {
      skipped(availableAfterRecovery, transactionWithoutRecords);
      continue;
    }
    const { topic, value } = first;
    const topics = [...new Set(sends.map((send) => send.topic))];
    const [disrupted = null] = topics.flatMap((name) => calm.whyDisrupted(name, endedUs) ?? []);
    report(availableAfterRecovery, {
      about: { by, value, topic, cause: cause ?? 'unknown' },
      atUs: endedUs,
      partition: null,
      evidence: [sendEvidence(first)],
      excusedBy: whyFailed(transaction, isFirst, guarantees, calm) ?? disrupted,
      allowedBy: calm.allowedBy,
    });
  }
}

/** `isFirst`: its producer had not heard from a broker since the cluster healed. */
function whyFailed(
  { beganUs, by, endedUs, error, transactionalId }: Case['history']['transactions']['all'][number],
  isFirst: boolean,
  { transactionalIdsExpire }: Case['guarantees'],
  calm: Calm,
): Excuse | null {
  const cause = error ?? '';
  if (isFirst && fencings.has(cause)) return fencedByPredecessor;
  if (by.startsWith('m') && ofMembership.has(cause)) return groupMovedOn;
  if (by.startsWith('m') && ofInputs.has(cause) && calm.hadDeletedTopic(endedUs)) return topicGone;
  const mayHaveExpired = cause === 'INVALID_PRODUCER_ID_MAPPING' && transactionalIdsExpire;
  if (mayHaveExpired && calm.hadExpired(transactionalId, endedUs)) return transactionalIdExpired;
  return endedUs - beganUs >= calm.transactionTimeoutUs() ? transactionOutlastedTimeout : null;
}

/** How a transaction fails that its application has aborted. */
const asked = 'aborted';

/** Records of one batch fail at one time. */
const batchOf = ({ completedUs, producer, topic }: Send): string =>
  `${producer} ${topic} ${completedUs}`;
