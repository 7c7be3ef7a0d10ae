import { describe, expect, it } from 'vitest';
import { errorCode } from '../../../../src/kafka/protocol/errors.ts';
import { DeletedTopics } from '../../../../src/kafka-suite/checks/transactions/deleted-topics.ts';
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
    if (inTransaction !== 'records')
      script.observe({ kind: 'marker-appended', ...own, offset, outcome: inTransaction });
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

describe('transaction-has-one-outcome', () => {
  const [name, abort] = ['transaction-has-one-outcome', ['abort', 2] as const];

  it('fails a transaction with both markers', () => {
    expect(write(new Script().open(), [records, commit, abort]).found).toContain(name);
  });

  it('passes the abort of an empty transaction after a commit', () => {
    expect(write(new Script().open().commit(), [records, commit, abort]).found).not.toContain(name);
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
    script.checks.onRequest.get(message.api)({ ...message, request: { markers } });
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

describe('the excuse marker-compacted', () => {
  const fetchedAfterCompaction = (node: number): Script => {
    const script = write(new Script().open().commit(), [records, commit]);
    script.checks.logs.find(ordersLog.partition)!.compactedBelow = 2;
    const told = { partitionIndex: 0, errorCode: 0, highWatermark: 2, lastStableOffset: 0 };
    for (let next = 1; next < node; next++) script.elect();
    script.fetched([{ topicId, partitions: [told] }]);
    return script;
  };

  it('covers a replica that lacks the marker', () => {
    const { found, checks } = fetchedAfterCompaction(2);
    expect(found).not.toContain('lso-advances');
    expect(checks.rules).toEqual(['marker-compacted']);
  });

  it('does not cover one that has it', () => {
    expect(fetchedAfterCompaction(1).found).toEqual(['lso-advances']);
  });
});

describe('offsets of transactions', () => {
  const log = { topicId: 'offsets', partition: '__consumer_offsets-0' };
  const of = { coordinator: log.partition, leaderEpoch: 0, group: 'g', partition: 'orders-0' };
  const staged = (batches: readonly Batch[]): Script => {
    const script = write(new Script(), batches, log);
    script.observe({ kind: 'offset-staged', ...of, at: 0 });
    return script;
  };
  const show = (script: Script, place: object): void => {
    const by = { memberId: '', generation: -1, removal: null, found: false };
    script.observe({ kind: 'offset-committed', ...of, ...by, offset: 5, ...place });
  };
  const next = { node: 2, leaderEpoch: 1 };
  const load = (script: Script, end: number): string[] => {
    script.observe({ kind: 'groups-loaded', ...of, ...next, end, groups: 1 });
    return script.found;
  };
  const takesEffect = 'transaction-offsets-take-effect';

  it('a new coordinator loads those of a committed transaction, and no others', () => {
    expect(load(staged([records, commit]), 2)).toContain(takesEffect);
    expect(load(staged([records, ['abort', 1]]), 2)).not.toContain(takesEffect);
    expect(load(staged([records]), 1)).not.toContain(takesEffect);
    const [right, wrong] = [staged([records, commit]), staged([records, ['abort', 1]])];
    for (const script of [right, wrong]) show(script, { ...next, at: 1, found: true });
    expect(load(right, 2).filter((name) => name.includes('offsets-'))).toEqual([]);
    expect(load(wrong, 2)).toContain('offsets-commit-with-transaction');
  });

  it.each([
    [0, true],
    [2, false],
  ])('one at offset %i follows a commit at offset 1: violation %s', (stagedAt, fails) => {
    const script = staged([records, records, records, commit]);
    show(script, { at: 1 });
    show(script, { at: 3, stagedAt });
    expect(script.found.includes(takesEffect)).toBe(fails);
  });

  it.each([
    [errorCode.none, true],
    [errorCode.unstableOffsetCommit, false],
  ])('a new coordinator returns code %i for a loaded, pending one: violation %s', (code, fails) => {
    const script = staged([records, commit]);
    load(script, 1);
    const partitions = [{ partitionIndex: 0, committedOffset: -1, errorCode: code }];
    const request = { groupId: 'g', groups: [], requireStable: true };
    const answer = { topics: [{ name: 'orders', partitions }] };
    script.checks.onResponse.get('OffsetFetch')({ node: 2, atUs: 0, request, answer });
    show(script, { ...next, at: 1, stagedAt: 0 });
    expect(script.found.includes('stable-offsets')).toBe(fails);
  });
});

describe('old-coordinator-fenced', () => {
  const marks = (script: Script, coordinatorEpoch: number, code: number = errorCode.none) => {
    const topics = [{ name: 'orders', partitionIndexes: [0] }];
    const markers = [{ producerId: 7, producerEpoch: 1, coordinatorEpoch, topics }];
    const results = [{ name: 'orders', partitions: [{ partitionIndex: 0, errorCode: code }] }];
    const respond = script.receive('WriteTxnMarkers', { markers }, 2);
    respond({ markers: [{ producerId: 7, topics: results }] });
    return script.found.includes('old-coordinator-fenced');
  };

  it('fails only a leader that accepts an older epoch while it knows the producer', () => {
    const script = write(new Script().open().commit(), [records, commit]);
    expect([marks(script, 3), marks(script, 3)]).toEqual([false, false]);
    expect(marks(script, 2, errorCode.transactionCoordinatorFenced)).toBe(false);
    script.observe({ kind: 'producers-expired', ...ordersLog, untilMs: 0 });
    expect([marks(script, 2), marks(script, 1)]).toEqual([false, true]);
  });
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

  it.each([
    [50, false],
    [150, true],
  ])(
    'with a partition that is added again at %i, covers a transaction from 100: %s',
    (atUs, covers) => {
      const topics = new DeletedTopics();
      for (const [offset, deleted] of [true, false].entries())
        topics.observe({
          atUs: 0,
          observation: { node: 1, topic: 'orders', topicId, offset, deleted },
        });
      topics.addPartition({ node: 1, topicId, partition: 'orders-1' }, atUs);
      expect(topics.wasAbsent('orders-1', 1, 100)).toBe(covers);
    },
  );

  it('covers a topic that is deleted', () => {
    const { found, checks } = completedWithoutMarker(false, true);
    expect([found, checks.rules]).toEqual([[], ['marker-topic-deleted']]);
  });

  it('covers a partition that the recreated topic lacks', () => {
    const script = new Script();
    script.checks.logs.partition('orders-0', 'old');
    const topic = { kind: 'topic-committed', topic: 'orders' };
    script.observe({ ...topic, topicId: 'old', offset: 0, deleted: true });
    script.observe({ ...topic, topicId, offset: 1, deleted: false });
    script.wait(100).open().commit().write('CompleteCommit', 1);
    expect([script.found, script.checks.rules]).toEqual([[], ['marker-topic-deleted']]);
  });

  it('does not cover one that was recreated before the transaction began', () => {
    expect(completedWithoutMarker(false, true, false).found).toEqual(['completes-after-markers']);
  });
});
