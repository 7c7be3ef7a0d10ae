import { describe, expect, it } from 'vitest';
import { calmSendsChecker } from '../../../src/kafka-suite/checks/liveness/calm-sends.ts';
import { History } from '../../../src/kafka-suite/history/history.ts';
import { violationInWords } from '../../../src/report/text/words.ts';
import { Judge } from './judge.ts';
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
  return judged(history);
}

function judged(history: History): string[] {
  const calm = {
    fromUs: () => calmUs,
    isServed: (name: string) => name === 'orders',
    transactionTimeoutUs: () => 1e6,
  };
  const own = { properties: [], checkers: [calmSendsChecker(calm)], invariants: [] };
  const violations = new Judge([1], guarantees(), { own }).conclude(history, () => true, 5e6);
  return violations.filter(({ property }) => property === 'serves-when-calm').map(violationInWords);
}

describe('serves-when-calm', () => {
  it('a send fails once the cluster has healed', () => {
    expect(told('orders', calmUs, 'timeout')).toEqual([
      'value 0, sent by p1 to orders on a healthy cluster, failed: timeout',
    ]);
  });

  it('one that began before may fail for what was before', () => {
    expect(told('orders', calmUs - 1, 'timeout')).toEqual([]);
  });

  it('one that joins an old batch may fail with it', () => {
    expect(told('orders', calmUs + 1, 'timeout', [calmUs - 1])).toEqual([]);
  });

  it('a transaction fails, and nobody wanted that', () => {
    const ended = (
      cause: string,
      lastsUs = 1_000,
      lastEndedUs = calmUs,
      lastTookUs = 1,
    ): number => {
      const history = new History();
      const from = { transactionalId: 'p1', by: 'p1', beganUs: calmUs };
      const last = history.transactions.begin({ ...from, beganUs: 0 });
      last.endingUs = lastEndedUs - lastTookUs;
      history.transactions.end(last, 'fail', lastEndedUs, 'aborted');
      const transaction = history.transactions.begin(from);
      const to = { producer: 1, incarnation: 0, topic: 'orders', key: null, acks: 'all' } as const;
      const send = history.invokeSend({ ...to, invokedUs: calmUs }, transaction);
      transaction.values.push(send.value);
      transaction.endingUs = calmUs + lastsUs;
      history.transactions.end(transaction, 'fail', calmUs + lastsUs, cause);
      return judged(history).length;
    };
    expect([ended('INVALID_PRODUCER_EPOCH'), ended('aborted')]).toEqual([1, 0]);
    expect(ended('INVALID_PRODUCER_EPOCH', 2e6)).toBe(0);
    // Silent since before, it may have been fenced then; nothing else is excused by that.
    expect(['PRODUCER_FENCED', 'timeout'].map((cause) => ended(cause, 1_000, 5))).toEqual([0, 1]);
    // One that was aborted at once has not broken that silence.
    expect(ended('PRODUCER_FENCED', 1_000, calmUs, 0)).toBe(0);
  });

  it('one may fail for its own content, or for want of its topic', () => {
    expect(told('orders', calmUs, 'MESSAGE_TOO_LARGE')).toEqual([]);
    expect(told('payments', calmUs, 'timeout')).toEqual([]);
  });
});
