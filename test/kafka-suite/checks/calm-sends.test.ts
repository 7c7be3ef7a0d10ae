import { describe, expect, it } from 'vitest';
import { calmSendsChecker } from '../../../src/kafka-suite/checks/liveness/calm-sends.ts';
import { topicGone } from '../../../src/kafka-suite/checks/liveness/excuses.ts';
import { History } from '../../../src/kafka-suite/history/history.ts';
import { violationInWords } from '../../../src/report/text/words.ts';
import { Check } from './checks-kit.ts';
import { guarantees } from './scenes.ts';

const calmUs = 1_000_000;

/** What is said of one send that fails so. */
function told(topic: string, invokedUs: number, cause: string, before: number[] = []): string[] {
  const history = new History();
  const from = { producer: 1, incarnation: 0, topic, key: null, acks: 'all' } as const;
  for (const atUs of [...before, invokedUs]) {
    const send = history.invokeSend({ ...from, invokedUs: atUs });
    history.failSend(send, invokedUs + 5_000, 'info', { error: 'too late', cause });
  }
  return checked(history);
}

/** The violations, then the excuses. Only the id `p2` has expired. */
function checked(history: History): string[] {
  const calm = {
    fromUs: () => calmUs,
    whyDisrupted: (name: string) => (name === 'orders' ? null : topicGone),
    hadExpired: (id: string) => id === 'p2',
    hadDeletedTopic: () => false,
    allowedBy: null,
    transactionTimeoutUs: () => 1e6,
  };
  const own = { properties: [], checkers: [calmSendsChecker(calm)], invariants: [] };
  const checks = new Check([1], guarantees({ transactionalIdsExpire: true }), { own });
  const violations = checks.conclude(history, () => true, 5e6);
  const failed = violations.filter(({ property }) => property === 'available-after-recovery');
  return [...failed.map(violationInWords), ...checks.rules];
}

describe('available-after-recovery', () => {
  it('a send fails once the cluster has healed', () => {
    expect(told('orders', calmUs, 'timeout')).toEqual([
      'value 0, sent by p1 to orders on a healthy cluster, failed: timeout',
    ]);
  });

  it('one that began before may fail for what was before', () => {
    expect(told('orders', calmUs - 1, 'timeout')).toEqual([]);
  });

  it('one that joins an old batch may fail with it', () => {
    expect(told('orders', calmUs + 1, 'timeout', [calmUs - 1])).toEqual(['joined-earlier-batch']);
    expect(told('orders', calmUs + 1, 'timeout', [calmUs])).toHaveLength(2);
  });

  it('a transaction fails, and nobody wanted that', () => {
    const ended = (
      cause: string,
      lastsUs = 1_000,
      lastEndedUs = calmUs,
      lastTookUs = 1,
      by = 'p1',
    ): string | undefined => {
      const history = new History();
      const from = { transactionalId: by, by, beganUs: calmUs };
      const last = history.transactions.begin({ ...from, beganUs: 0 });
      last.endingUs = lastEndedUs - lastTookUs;
      history.transactions.end(last, 'fail', lastEndedUs, 'aborted');
      const transaction = history.transactions.begin(from);
      const to = { producer: 1, incarnation: 0, topic: 'orders', key: null, acks: 'all' } as const;
      const send = history.invokeSend({ ...to, invokedUs: calmUs }, transaction);
      transaction.values.push(send.value);
      transaction.endingUs = calmUs + lastsUs;
      history.transactions.end(transaction, 'fail', calmUs + lastsUs, cause);
      return checked(history)[0]?.replace(/^value.*/, 'violation');
    };
    expect([ended('INVALID_PRODUCER_EPOCH'), ended('aborted')]).toEqual(['violation', undefined]);
    expect(ended('INVALID_PRODUCER_EPOCH', 2e6)).toBe('transaction-outlasted-timeout');
    // Silent since before, it may have been fenced then; nothing else is excused by that.
    expect(['PRODUCER_FENCED', 'timeout'].map((cause) => ended(cause, 1_000, 5))).toEqual([
      'fenced-by-predecessor',
      'violation',
    ]);
    // One that was aborted at once has not broken that silence.
    expect(ended('PRODUCER_FENCED', 1_000, calmUs, 0)).toBe('fenced-by-predecessor');
    const of = (by: string, cause: string) => ended(cause, 1_000, calmUs, 1, by);
    expect([of('m1', 'ILLEGAL_GENERATION'), of('m1', 'timeout')]).toEqual([
      'group-moved-on',
      'violation',
    ]);
    expect(['p2', 'p1'].map((by) => of(by, 'INVALID_PRODUCER_ID_MAPPING'))).toEqual([
      'transactional-id-expired',
      'violation',
    ]);
  });

  it('one may fail for its own content, or for want of its topic', () => {
    expect(told('orders', calmUs, 'MESSAGE_TOO_LARGE')).toEqual([]);
    expect(told('payments', calmUs, 'timeout')).toEqual(['topic-gone']);
  });
});
