import { describe, expect, it } from 'vitest';
import type { Observation } from '../../../src/kafka/observation.ts';
import type { Outcome } from '../../../src/kafka-suite/history/outcome.ts';
import type { Transaction } from '../../../src/kafka-suite/history/transactions.ts';
import { Check } from './checks-kit.ts';
import { appended, checkClients, guarantees, partition, propertiesOf, Scene } from './scenes.ts';

type Ended = Exclude<Outcome, 'pending'>;

/** Transactions of one producer each, one after the other or side by side. */
class Ledger extends Scene {
  #nowUs = 0;

  begin(by = 'p1'): Transaction {
    this.#nowUs += 1000;
    return this.history.transactions.begin({ transactionalId: by, by, beganUs: this.#nowUs });
  }

  /** A record of it, which has no outcome before it ends. */
  write(transaction: Transaction): number {
    const from = { producer: 0, incarnation: 0, topic: 'orders', key: null, acks: 'all' } as const;
    return this.history.invokeSend({ ...from, invokedUs: this.#nowUs }, transaction).value;
  }

  /** `offsets` of its records, where it is committed. */
  end(transaction: Transaction, outcome: Ended, offsets: readonly number[] = []): void {
    this.#nowUs += 1000;
    transaction.endingUs = this.#nowUs;
    this.history.transactions.end(transaction, outcome, this.#nowUs);
    for (const [at, value] of transaction.values.entries()) {
      const send = this.history.sends[value]!;
      if (outcome === 'ok') transaction.places.set(value, { partition, offset: offsets[at]! });
      if (outcome === 'ok') this.history.acknowledge(send, this.#nowUs, partition, offsets[at]!);
      else this.history.failSend(send, this.#nowUs, outcome, { error: 'so', cause: 'aborted' });
    }
  }
}

describe('readers of committed records', () => {
  it('see committed transactions whole, and nothing of aborted ones', () => {
    const ledger = new Ledger();
    const [first, second] = [ledger.begin(), ledger.begin('p2')];
    for (const one of [first, second, first]) ledger.write(one);
    ledger.end(second, 'fail');
    ledger.end(first, 'ok', [0, 2]);
    ledger.read([]);
    for (let i = 0; i < 9; i++) ledger.read([]);
    ledger.read([
      [0, 0],
      [2, 2],
    ]);
    expect(checkClients(ledger)).toEqual([]);
  });

  it('aborted-read: a value of an aborted transaction was read', () => {
    const ledger = new Ledger();
    const aborted = ledger.begin();
    ledger.write(aborted);
    ledger.end(aborted, 'fail');
    ledger.read([[0, 0]]);
    expect(propertiesOf(checkClients(ledger))).toEqual(['aborted-read']);
  });

  it('precommitted-read: a value was read before its commit was asked for', () => {
    const ledger = new Ledger();
    const open = ledger.begin();
    ledger.write(open);
    ledger.read([[0, 0]]);
    ledger.end(open, 'ok', [0]);
    expect(propertiesOf(checkClients(ledger))).toEqual(['precommitted-read']);
  });

  it('torn-transaction: of one that nobody knows the end of, a part counts', () => {
    const ledger = new Ledger();
    const unknown = ledger.begin();
    for (let i = 0; i < 2; i++) ledger.write(unknown);
    ledger.end(unknown, 'info');
    for (let i = 0; i < 9; i++) ledger.read([]);
    ledger.read([[0, 0]]);
    expect(propertiesOf(checkClients(ledger))).toEqual(['torn-transaction']);
  });

  it('are owed nothing of a topic that was deleted or emptied before anybody read it', () => {
    const ledger = new Ledger();
    const transaction = ledger.begin();
    const from = { producer: 0, incarnation: 0, key: null, acks: 'all', invokedUs: 1 } as const;
    for (const topic of ['orders', 'deleted'])
      ledger.history.invokeSend({ ...from, topic }, transaction);
    transaction.places.set(1, { partition: 'deleted-0', offset: 0 });
    ledger.end(transaction, 'info');
    ledger.read([[0, 0]]);
    const checkedWhere = (deleted: boolean, start = 0) => {
      const checks = new Check([1], guarantees());
      checks.observe(appended(1, 0, 0), 0);
      const ofIt = { partition: 'deleted-0', topicId: 'another' };
      checks.observe({ ...appended(1, 0, 0), ...ofIt } as Observation, 0);
      checks.observe({ kind: 'log-start-moved', node: 1, ...ofIt, start, nowMs: 0 }, 0);
      const topic = { node: 1, offset: 9, topicId: 'another', topic: 'deleted', deleted };
      checks.observe({ kind: 'topic-committed', ...topic }, 0);
      return propertiesOf(checks.conclude(ledger.history, () => true, 1_000_000));
    };
    expect(checkedWhere(false)).toContain('torn-transaction');
    expect(checkedWhere(false, 1)).not.toContain('torn-transaction');
    expect(checkedWhere(true)).not.toContain('torn-transaction');
  });

  it('write-cycle: a transaction stands before one that had ended when it began', () => {
    const ledger = new Ledger();
    for (const offset of [1, 0]) {
      const transaction = ledger.begin(`p${offset}`);
      ledger.write(transaction);
      ledger.end(transaction, 'ok', [offset]);
    }
    for (let i = 0; i < 9; i++) ledger.read([]);
    ledger.read([
      [0, 1],
      [1, 0],
    ]);
    expect(propertiesOf(checkClients(ledger))).toContain('write-cycle');
  });
});

describe('a group that writes results', () => {
  /**
   * `lost`: a result of this input is acknowledged and never read. `deletedBelow` is of the
   * results.
   */
  const results = (
    counts: readonly number[],
    committed: number,
    { lost = -1, deletedBelow = 0 } = {},
  ): string[] => {
    const scene = new Scene();
    for (const offset of counts.keys()) scene.acked(offset);
    scene.read(counts.map((_, offset) => [offset, offset] as [number, number]));
    const { groups } = scene.history;
    const stay = groups.begin({
      group: 'g',
      by: 'm1',
      protocol: 'classic',
      assignors: ['range'],
      instanceId: null,
      commitsItself: false,
      sessionTimeoutUs: 1000,
      maxPollIntervalUs: 1000,
      createdUs: 0,
    });
    let at = counts.length;
    for (const [offset, count] of counts.entries()) {
      for (let i = 0; i < count; i++) {
        const { value } = scene.acked(at);
        groups.results.push({ stay: stay.id, value, partition, offset });
        scene.read([[at, value]]);
        at += 1;
      }
    }
    if (lost >= 0) {
      const send = scene.send();
      scene.history.acknowledge(send, 1, 'results-0', 0);
      groups.results.push({ stay: stay.id, value: send.value, partition, offset: lost });
    }
    const offsets = [{ partition, offset: committed }];
    const signature = { memberId: 'm', epoch: 1 };
    const commit = groups.invokeCommit({ stay: stay.id, invokedUs: 1, signature, offsets }, true);
    groups.complete(commit, 'ok', 2);
    const kept = { offsetsMove: false, offsetsExpire: false } as const;
    const g = { commits: 'with-results', reset: 'earliest', ...kept } as const;
    const promised = guarantees({ groups: new Map([['g', g]]) });
    const checks = new Check([1], promised);
    for (let offset = 0; offset < at; offset++) checks.observe(appended(1, offset, 0), 0);
    const log = { node: 1, partition: 'results-0', topicId: 'results' };
    checks.observe({ ...appended(1, 0, 0), ...log } as Observation, 0);
    checks.observe({ kind: 'log-start-moved', ...log, start: deletedBelow, nowMs: 0 }, 0);
    const violations = checks.conclude(scene.history, () => true, 1_000_000);
    const found = violations.flatMap(({ property, brokeWith }) => [property, ...brokeWith]);
    return [...new Set(found)].filter((name) => name === 'exactly-once');
  };

  it('has one result for each record that it has committed', () => {
    expect(results([1, 1, 0], 2)).toEqual([]);
  });

  it('is excused only for a result that retention has removed', () => {
    expect(results([1, 0], 2, { lost: 1, deletedBelow: 1 })).toEqual([]);
    expect(results([1, 0], 2, { lost: 1 })).toEqual(['exactly-once']);
    expect(results([1, 0, 0], 3, { lost: 1, deletedBelow: 1 })).toEqual(['exactly-once']);
  });

  it('exactly-once: a record has two results, or none though it is committed', () => {
    expect(results([1, 2], 2)).toEqual(['exactly-once']);
    expect(results([1, 0], 2)).toEqual(['exactly-once']);
  });
});
