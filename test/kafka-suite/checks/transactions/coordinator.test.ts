import { describe, expect, it } from 'vitest';
import { errorCode } from '../../../../src/kafka/protocol/errors.ts';
import { Script, stateLog } from './script.ts';

const dead = { producerId: -1 };

describe('transaction-change-has-cause', () => {
  const found = ['transaction-change-has-cause'];

  it('passes a transaction that its producer opens and commits', () => {
    expect(new Script().open().commit().found).toEqual([]);
  });

  it.each([
    ['an abort request', 0, false, 5, 1],
    ['a request of another epoch', 3, true, 5, 1],
    ['protocol 2 without a new epoch', 0, true, 5, 0],
    ['protocol 1 with a new epoch', 0, true, 4, 1],
  ])('fails a commit on %s', (_, epoch, committed, version, next) => {
    const script = new Script().open();
    script.end(epoch, committed, version);
    script.write('PrepareCommit', next);
    expect(script.found).toEqual(found);
  });

  it('fails an abort for a successor that does not fence the producer', () => {
    const script = new Script().open();
    script.init();
    script.write('PrepareAbort', 0);
    expect(script.found).toEqual(found);
  });

  it('fails a transaction that a verification opens, or that has an extra partition', () => {
    const [verified, extra] = [new Script(), new Script()];
    verified.add(0, true);
    verified.write('Ongoing', 0);
    extra.add(0);
    extra.write('Ongoing', 0, { partitions: ['orders-0', 'orders-1'] });
    expect([verified.found, extra.found]).toEqual([found, found]);
  });

  it('passes a change whose request timed out before the change was committed', () => {
    const script = new Script().open();
    script.end(0, true)({ errorCode: errorCode.coordinatorNotAvailable });
    script.elect();
    script.write('PrepareCommit', 1);
    expect(script.found).toEqual([]);
  });
});

describe('transaction-times-out-on-time', () => {
  const found = ['transaction-times-out-on-time'];
  const abortedAfter = (ms: number, skewMs = 0): string[] => {
    const script = new Script().wait(2_000).open().wait(ms);
    script.skewMs = skewMs;
    script.write('PrepareAbort', 1);
    return script.found;
  };

  it("fails an abort before the timeout by the coordinator's clock", () => {
    expect(abortedAfter(900)).toEqual(found);
    expect(abortedAfter(1_100)).toEqual([]);
    expect(abortedAfter(100, 5_000)).toEqual([]);
  });

  it('fails a transaction that is open a cleanup interval after its timeout', () => {
    expect(new Script().open().wait(1_500).found).toEqual([]);
    expect(new Script().open().wait(2_000).found).toEqual(found);
  });

  it('gives a new coordinator one interval, and not another timeout', () => {
    const script = new Script().open().wait(1_400);
    script.elect();
    expect(script.wait(500).found).toEqual([]);
    expect(script.wait(400).found).toEqual(found);
  });

  it('waits while the coordinator has a full disk, or an append that is not replicated', () => {
    const [affected, writing] = [new Script().open(), new Script().open()];
    affected.fault = 'full-disk';
    writing.append();
    expect([affected.wait(5_000).found, writing.wait(5_000).found]).toEqual([[], []]);
    expect(affected.checks.rules).toEqual(['coordinator-impaired']);
    affected.fault = 'slow-network';
    expect(affected.wait(1_000).found).toEqual(found);
  });

  it.each([
    [[1], []],
    [[1, 9], found],
  ])('with the ISR %j of a log that needs two replicas, reports %j', (isr, expected) => {
    const script = new Script().open();
    const isrs = { leaderEpoch: 1, partitionEpoch: 1, committedIsr: isr, maximalIsr: isr };
    script.observe({ kind: 'isr-changed', ...stateLog, ...isrs });
    expect(script.wait(5_000).found).toEqual(expected);
  });

  it('excuses a failed directory only in the leadership that it hit', () => {
    const script = new Script().open();
    script.observe({ kind: 'log-directory-offline' });
    expect([script.wait(5_000).found, script.checks.rules]).toEqual([[], ['directory-failed']]);
    script.elect();
    expect(script.wait(1_000).found).toEqual(found);
  });
});

describe('transactional-id-expires-on-time', () => {
  const found = ['transactional-id-expires-on-time'];

  it.each([
    [4_000, found],
    [5_500, []],
    [7_000, found],
  ])('an expiry after %i ms gives %j', (ms, expected) => {
    const script = new Script().wait(ms);
    script.write('Dead', -1, dead);
    expect(script.found).toEqual(expected);
  });

  it('fails a new producer id for an id that has not expired', () => {
    const script = new Script().wait(1_000);
    script.init();
    script.write('Empty', 0, { producerId: 8 });
    expect(script.found).toEqual(found);
  });
});

describe('transaction-request-applied', () => {
  const found = ['transaction-request-applied'];

  it.each<[string, (script: Script) => void]>([
    ['an add that is not stored', (script) => script.add(0)()],
    ['a verification without a transaction', (script) => script.add(0, true)()],
    ['a commit that is not stored', (script) => script.open().end(0, true, 4)()],
    ['an add of a previous epoch', (script) => script.open().commit().add(0)()],
    ['an abort after the commit', (script) => script.open().commit().end(0, false, 4)()],
    ['a start without a new epoch', (script) => script.init()({ producerId: 7, producerEpoch: 0 })],
  ])('fails the success of %s', (_, run) => {
    const script = new Script();
    run(script);
    expect(script.found).toEqual(found);
  });

  it.each([
    ['its own', 0, []],
    ["a successor's", -1, found],
  ])('checks a producer that gets %s epoch again', (_, claim, expected) => {
    const script = new Script();
    const given = { producerId: 7, producerEpoch: 1 };
    const respond = script.init(claim);
    script.write('Empty', 1);
    respond(given);
    script.init(0)(given);
    expect(script.found).toEqual(expected);
  });
});

describe('transaction-error-has-cause', () => {
  const { producerFenced, concurrentTransactions, invalidTxnState } = errorCode;

  it.each<[string, (script: Script) => void]>([
    ['fences the current epoch', (script) => script.add(0)(producerFenced)],
    [
      'fences a retried commit',
      (script) => script.commit().end(0, true)({ errorCode: producerFenced }),
    ],
    ['is busy with nothing', (script) => script.add(0)(concurrentTransactions)],
    ['rejects a valid commit', (script) => script.end(0, true)({ errorCode: invalidTxnState })],
    ['denies an open partition', (script) => script.add(0, true)(errorCode.transactionAbortable)],
    ['forgets the producer id', (script) => script.add(0)(errorCode.invalidProducerIdMapping)],
  ])('fails a coordinator that %s', (_, run) => {
    const script = new Script().open().wait(100);
    run(script);
    expect(script.found).toEqual(['transaction-error-has-cause']);
  });

  it('passes CONCURRENT_TRANSACTIONS while an earlier request has no response', () => {
    const script = new Script().open().wait(100);
    script.add(0);
    script.add(0)(errorCode.concurrentTransactions);
    expect([script.found, script.checks.rules]).toEqual([[], ['coordinator-writing']]);
  });

  it("does not apply 'coordinator-writing' once the earlier request has its response", () => {
    const script = new Script().open().wait(100);
    script.add(0)();
    script.add(0)(errorCode.concurrentTransactions);
    expect([script.found, script.checks.rules]).toEqual([['transaction-error-has-cause'], []]);
  });

  it('passes errors that the state or a pending write explains', () => {
    const script = new Script().open().commit();
    script.add(0)(producerFenced);
    script.add(1)(concurrentTransactions);
    script.end(0, false)({ errorCode: invalidTxnState });
    const writing = new Script();
    writing.append();
    writing.add(0)(concurrentTransactions);
    expect([script.found, writing.found]).toEqual([[], []]);
  });
});
