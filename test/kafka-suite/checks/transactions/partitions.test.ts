import { describe, expect, it } from 'vitest';
import { errorCode } from '../../../../src/kafka/protocol/errors.ts';
import { leaderMark, leads, ordersLog, topicId } from '../scenes.ts';
import { producer, Script } from './script.ts';

type Batch = readonly [part: 'records' | 'commit' | 'abort', producerEpoch: number];

/** Node 1 appends batches of producer 7 as the leader, and commits them. */
function write(script: Script, batches: readonly Batch[], log = ordersLog): Script {
  script.observe({ ...leads(1, 0, 0), ...log, isr: [1] });
  for (const [offset, [inTransaction, producerEpoch]] of batches.entries()) {
    script.nowMs++;
    const own = { ...log, producerId: 7, producerEpoch };
    const place = { baseOffset: offset, lastOffset: offset, leaderEpoch: 0, crc: offset };
    script.observe({ kind: 'batch-appended', ...own, ...place, inTransaction });
    if (inTransaction !== 'records') script.observe({ kind: 'marker-appended', ...own, offset });
  }
  script.observe({ ...leaderMark(1, 0, batches.length, [1]), ...log });
  return script;
}

const [records, commit] = [['records', 0] as const, ['commit', 1] as const];

describe('appends-in-open-transaction', () => {
  const found = ['appends-in-open-transaction'];

  it('passes confirmed records and their marker', () => {
    expect(write(new Script().open().commit(), [records, records, commit]).found).toEqual([]);
  });

  it('fails records without a confirmation, or of a fenced epoch', () => {
    expect(write(new Script(), [records]).found).toEqual(found);
    expect(write(new Script().open().commit(), [records, commit, records]).found).toEqual(found);
  });

  it('fails records that were verified before the last marker', () => {
    const script = new Script().open();
    script.add(0, true)();
    expect(write(script, [records, ['abort', 0], records]).found).toEqual(found);
  });

  it('passes the marker of the next transaction after a downgrade to protocol 1', () => {
    const script = new Script().open().commit();
    script.write('CompleteCommit', 1);
    script.open(1).end(1, true, 4);
    script.write('PrepareCommit', 1);
    write(script, [records, commit, ['records', 1], commit]);
    expect(script.found).not.toContain(found[0]);
  });

  it('fails a repeated marker that ends the next transaction', () => {
    const script = new Script().open().commit();
    script.write('CompleteCommit', 1);
    write(script.open(1), [records, commit, ['records', 1], commit]);
    expect(script.found).toContain(found[0]);
  });
});

describe('marker-matches-decision', () => {
  const right = { producerEpoch: 1, transactionResult: true, coordinatorEpoch: 1 };

  it.each([
    [{}, []],
    [{ transactionResult: false }, ['marker-matches-decision']],
    [{ producerEpoch: 0 }, ['marker-matches-decision']],
    [{ coordinatorEpoch: 0 }, ['marker-matches-decision']],
    [{ transactionVersion: 0 }, ['marker-matches-decision']],
  ])('a marker with %j gives %j', (wrong, expected) => {
    const script = new Script().open().commit();
    const markers = [{ producerId: 7, transactionVersion: 2, ...right, ...wrong }];
    const message = { api: 'WriteTxnMarkers', node: 1, machine: 'b1', atUs: 0 };
    script.judge.demands.get(message.api)({ ...message, request: { markers } });
    expect(script.found).toEqual(expected);
  });
});

it('fails a group coordinator that fences the current epoch', () => {
  const fence = (script: Script): string[] => {
    const topics = [{ partitions: [{ errorCode: errorCode.invalidProducerEpoch }] }];
    script.receive('TxnOffsetCommit', { ...producer, producerEpoch: 0, topics: [] }, 5)({ topics });
    return script.found;
  };
  expect(fence(new Script().open())).toEqual(['transaction-error-has-cause']);
  expect(fence(new Script().open().commit())).toEqual([]);
});

it('lso-advances: the last stable offset waits only for a marker that is not replicated', () => {
  const fetched = (highWatermark: number): string[] => {
    const script = write(new Script().open().commit(), [records, commit]);
    const told = { partitionIndex: 0, errorCode: 0, highWatermark, lastStableOffset: 0 };
    script.fetched([{ topicId, partitions: [told] }]);
    return script.found;
  };
  expect(fetched(1)).toEqual([]);
  expect(fetched(2)).toEqual(['lso-advances']);
});

it('offsets-commit-with-transaction: an offset takes effect only with a commit marker', () => {
  const fails = (batches: readonly Batch[]): boolean => {
    const log = { topicId: 'offsets', partition: '__consumer_offsets-0' };
    const script = write(new Script(), batches, log);
    script.observe({
      ...{ kind: 'offset-committed', coordinator: log.partition, leaderEpoch: 0, group: 'g' },
      ...{ partition: 'orders-0', offset: 5, at: batches.length - 1, stagedAt: 0, found: false },
      ...{ memberId: '', generation: -1, removal: null },
    });
    return script.found.includes('offsets-commit-with-transaction');
  };
  expect(fails([records, commit])).toBe(false);
  expect(fails([records])).toBe(true);
  expect(fails([records, ['abort', 0], records, commit])).toBe(true);
});

describe('the excuse marker-topic-deleted', () => {
  const completedWithoutMarker = (...changes: boolean[]): Script => {
    const script = new Script();
    for (const [offset, deleted] of changes.entries())
      script.observe({ kind: 'topic-committed', topic: 'orders', topicId, offset, deleted });
    script.wait(100).open().commit().write('CompleteCommit', 1);
    return script;
  };

  it('covers a topic that is deleted', () => {
    const { found, judge } = completedWithoutMarker(false, true);
    expect([found, judge.rules]).toEqual([[], ['marker-topic-deleted']]);
  });

  it('covers a partition that the recreated topic lacks', () => {
    const script = new Script();
    script.judge.logs.partition('orders-0', 'old');
    const topic = { kind: 'topic-committed', topic: 'orders' };
    script.observe({ ...topic, topicId: 'old', offset: 0, deleted: true });
    script.observe({ ...topic, topicId, offset: 1, deleted: false });
    script.wait(100).open().commit().write('CompleteCommit', 1);
    expect([script.found, script.judge.rules]).toEqual([[], ['marker-topic-deleted']]);
  });

  it('does not cover one that was recreated before the transaction began', () => {
    expect(completedWithoutMarker(false, true, false).found).toEqual(['complete-when-marked']);
  });
});
