import { describe, expect, it } from 'vitest';
import { zeroUuid } from '../../../src/base/ids.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import * as batch from '../../../src/kafka/records/batch.ts';
import { buildBatch } from '../../../src/kafka/records/builder.ts';
import { buildEndMarker } from '../../../src/kafka/records/control.ts';
import { byProtocol, type ListOffsetQuery } from '../../../src/kafka/replication/contract.ts';
import { Bench, batchOf, fetchPart, topicId } from './bench.ts';

const name = { topicId, topic: 'orders', index: 0 };
const byName = { topicId: zeroUuid, topic: 'orders' };
const alone = () => new Bench().start().create({ replicas: [1] });

describe('a whole answer', () => {
  const plain = { errorMessage: null, recordErrors: [], currentLeader: null };
  const taken = { ...name, ...plain, errorCode: 0 };
  const none = { baseOffset: -1, logAppendTimeMs: -1, logStartOffset: -1 };

  it('to a produce has offsets and time, unless it has an error', () => {
    const bench = new Bench({ topic: { messageTimestampType: 'LogAppendTime' } })
      .start()
      .create({});
    bench.world.advance(7000);
    expect(bench.produce(1)).toEqual([
      { ...taken, baseOffset: 0, logAppendTimeMs: 7, logStartOffset: 0 },
    ]);
    const late = bench.produce(-1, batchOf('x'), -5);
    bench.world.advance(0);
    expect(late).toEqual([{ ...taken, ...none, errorCode: errorCode.requestTimedOut }]);
    expect(bench.produce(-2, batchOf('x'), 0, name)).toEqual([
      { ...taken, ...none, errorCode: errorCode.invalidRequiredAcks },
    ]);
  });

  it.each([{}, byName])('of a broker without the replica names the leader, asked by %o', (by) => {
    const bench = new Bench().start().create({ replicas: [2], leader: 2 });
    const asked = { ...name, ...by };
    const currentLeader = { leaderId: 2, leaderEpoch: 0 };
    const refused = { ...asked, errorCode: errorCode.notLeaderOrFollower, currentLeader };
    expect(bench.produce(1, batchOf('x'), 0, asked)).toEqual([{ ...taken, ...none, ...refused }]);
    const offsets = { highWatermark: -1, lastStableOffset: -1, logStartOffset: -1 };
    const rest = { abortedTransactions: null, divergingEpoch: null, preferredReadReplica: -1 };
    expect(bench.fetch({ maxWaitMs: 500 }, asked)).toEqual([
      { ...refused, ...offsets, ...rest, records: new Uint8Array(0) },
    ]);
    expect(bench.fetch({}, { topic: 'other' })).toMatchObject([
      { errorCode: errorCode.inconsistentTopicId, currentLeader: null },
    ]);
    expect(bench.manager.producersOf('orders', 0)).toBe(refused.errorCode);
    expect(bench.manager.endOffsetForEpoch('orders', 0, -1, 0)).toEqual({
      errorCode: refused.errorCode,
      leaderEpoch: -1,
      endOffset: -1,
    });
  });

  it.each<[Partial<ListOffsetQuery>, number, number, number, number]>([
    [{ timestamp: -2 }, 0, 0, -1, 0],
    [{ timestamp: -4 }, 0, 0, -1, 0],
    [{ timestamp: -5 }, 0, -1, -1, -1],
    [{ timestamp: 1000 }, 0, 0, 1000, 0],
    [{ timestamp: 1001 }, errorCode.offsetNotAvailable, -1, -1, -1],
    [{ timestamp: 1001, replicaId: 0 }, 0, 1, 1001, 0],
    [{ timestamp: 1002, replicaId: 2 }, 0, -1, -1, -1],
    [{ index: 9 }, errorCode.unknownTopicOrPartition, -1, -1, -1],
  ])('of a leader that lags to the look-up %o', (query, code, offset, timestamp, leaderEpoch) => {
    const bench = new Bench().start().create({});
    bench.produce(1, batchOf('a', 'b'));
    for (const id of [2, 3]) bench.follow(id, 1);
    bench.tell(bench.change({ leader: 1 }));
    const consumer = { replicaId: -1, readCommitted: false, currentLeaderEpoch: 1, timestamp: -1 };
    const found = bench.manager.listOffset({ ...name, ...consumer, ...query });
    expect(found).toEqual({ errorCode: code, offset, timestamp, leaderEpoch });
  });
});

it('a client hears that a topic is the cluster’s own also where it has no replica', () => {
  const topic = '__consumer_offsets';
  const bench = new Bench().start().create({ topic, replicas: [2], leader: 2 });
  const codes = [{}, { ...byName, topic }, { index: 1 }].map(
    (part) => bench.produce(1, batchOf('x'), 0, part)[0]?.errorCode,
  );
  const { invalidTopicException: own, unknownTopicOrPartition: unknown } = errorCode;
  expect(codes).toEqual([own, own, unknown]);
});

describe('a fetch that may wait', () => {
  const outOfRange = { errorCode: errorCode.offsetOutOfRange };
  const diverging = { divergingEpoch: { epoch: 0, endOffset: 0 } };

  it.each([
    ['asks for no bytes', { minBytes: 0 }, {}, { errorCode: 0 }],
    ['is out of range', {}, { fetchOffset: 9 }, outOfRange],
    ['has an epoch that nobody knows', {}, { lastFetchedEpoch: 9 }, outOfRange],
    ['diverges', {}, { fetchOffset: 9, lastFetchedEpoch: 0 }, diverging],
    ['is of a stranger', { replicaId: 0 }, {}, { errorCode: errorCode.notLeaderOrFollower }],
  ])('is answered at once where it %s', (_, work, part, expected) => {
    expect(alone().fetch({ maxWaitMs: 500, ...work }, part)).toMatchObject([expected]);
  });

  it('is answered when its leader begins a new epoch', () => {
    const bench = alone();
    const results = bench.fetch({ maxWaitMs: 500 });
    bench.tell(bench.change({ leader: 1 }));
    expect(results).toMatchObject([{ errorCode: 0 }]);
  });

  it('is answered at once where it names no partition', () => {
    const answers: unknown[] = [];
    const limits = { maxWaitMs: 500, minBytes: 1, maxBytes: 1, readCommitted: false };
    const work = { replicaId: -1, replicaEpoch: -1, ...limits, partitions: [] };
    alone().manager.fetch(work, (results) => answers.push(results));
    expect(answers).toEqual([[]]);
  });

  it('has what it commits answered before it waits', () => {
    const bench = new Bench().start().create({ replicas: [1, 2] });
    const results = bench.produce(-1);
    expect([bench.follow(2, 1, 500), results]).toMatchObject([[], [{ errorCode: 0 }]]);
  });

  it.each([
    [3.5, [2, 1]],
    [3.6, []],
  ])(
    'counts for all partitions together no more than its limit (least: %d batches)',
    (least, batches) => {
      const size = batchOf('x').length;
      const bench = alone().create({ index: 1, replicas: [1] });
      for (const index of [0, 0, 1, 1]) bench.produce(1, batchOf('x'), 0, { index });
      const partitions = [fetchPart(), fetchPart({ index: 1 })];
      const work = { maxWaitMs: 500, minBytes: least * size, maxBytes: 3.5 * size, partitions };
      expect(bench.fetch(work).map(({ records }) => records.length / size)).toEqual(batches);
    },
  );
});

describe('batches that compaction has left without records', () => {
  const size = batchOf('x').length;
  function compacted(): Bench {
    const bench = alone();
    for (const offset of [0, 1]) {
      const empty = batchOf('x').slice(0, batch.batchHeaderSize);
      const view = new DataView(empty.buffer);
      // The length of what follows it, and the number of records.
      view.setInt32(8, batch.batchHeaderSize - 12);
      view.setInt32(batch.batchHeaderSize - 4, 0);
      batch.setBaseOffset(empty, 0, offset);
      batch.setLeaderEpoch(empty, 0, 0);
      batch.setCrc(empty, 0);
      bench.partition.log.appendAsFollower(empty);
    }
    return bench;
  }

  it.each([1, 1000])('are passed over for a consumer of %i bytes', (maxBytes) => {
    const bench = compacted();
    bench.partition.advanceHighWatermark();
    expect(batch.baseOffset(bench.fetch({}, { maxBytes })[0]!.records)).toBe(1);
    bench.produce(1);
    const { records } = bench.fetch({}, { maxBytes })[0]!;
    expect([batch.baseOffset(records), records.length]).toEqual([2, size]);
  });

  it('are copied by followers', () => {
    const bench = compacted();
    bench.tell(bench.change({ replicas: [1, 2] })).produce(1);
    expect(bench.follow(2, 0)[0]?.records).toHaveLength(2 * batch.batchHeaderSize + size);
  });
});

describe('a transaction', () => {
  const verify = ({ manager }: Bench, index = 0) =>
    manager.verificationOf({ ...name, index }, 7, 0);
  function write(bench: Bench, verified = verify(bench)) {
    const records = [{ timestamp: 1, key: null, value: null, headers: [] }];
    const producer = { producerId: 7, producerEpoch: 0, baseSequence: 0, transactional: true };
    const part = verified === null ? {} : { verified };
    return bench.produce(1, buildBatch({ records, ...producer }), 0, part);
  }
  function abort(bench: Bench) {
    const marker = buildEndMarker(7, 0, { type: 'abort', coordinatorEpoch: 0, timestamp: 1 });
    return bench.produce(1, marker, 0, { marker: { transactionVersion: 1 } });
  }

  it('is verified on a leader only, and only until it is open there', () => {
    const bench = alone().create({ index: 1, leader: 2 });
    expect([0, 1, 2].map((index) => verify(bench, index))).toEqual([
      { leaderEpoch: 0, logEnd: 0 },
      null,
      null,
    ]);
    expect(write(bench)).toMatchObject([{ errorCode: 0 }]);
    expect(verify(bench)).toBeNull();
    expect(bench.manager.producersOf('orders', 0)).toMatchObject([{ producerId: 7 }]);
  });

  it('that was verified in a former leader epoch is not appended', () => {
    const bench = alone();
    const verified = verify(bench);
    bench.tell(bench.change({ leader: 1 }));
    expect(write(bench, verified)).toMatchObject([{ errorCode: errorCode.notLeaderOrFollower }]);
  });

  it.each([
    [false, errorCode.invalidTxnState],
    [true, errorCode.none],
  ])('is kept out by a marker since, unless the leader adds it (adds: %s)', (adds, code) => {
    const bench = alone();
    const verified = byProtocol(verify(bench)!, adds);
    abort(bench);
    expect(write(bench, verified)).toMatchObject([{ errorCode: code }]);
  });

  it('that was aborted is named to those who read committed records of it, and no others', () => {
    const bench = alone();
    bench.produce(1);
    write(bench);
    const committed = { readCommitted: true };
    const waiting = bench.fetch({ ...committed, maxWaitMs: 500 }, { fetchOffset: 1 });
    expect(waiting).toEqual([]);
    abort(bench);
    expect(waiting).toMatchObject([
      { lastStableOffset: 3, abortedTransactions: [{ producerId: 7, firstOffset: 1 }] },
    ]);
    const others = [
      bench.fetch(committed, { maxBytes: 1 }),
      bench.fetch(committed, { fetchOffset: 3 }),
      bench.fetch(),
      bench.tell(bench.change({ replicas: [1, 2] })).fetch({ ...committed, replicaId: 2 }),
    ];
    expect(others.map(([one]) => one?.abortedTransactions)).toEqual([[], [], null, null]);
  });
});

it('a fetch whose limit is used up reads no further partition', () => {
  const bench = alone().create({ index: 1, replicas: [1] });
  for (const index of [0, 1]) bench.produce(1, batchOf('x'), 0, { index });
  const partitions = [fetchPart(), fetchPart({ index: 1 })];
  expect(bench.fetch({ maxBytes: 0, partitions }).map(({ records }) => records.length > 0)).toEqual(
    [true, false],
  );
  expect(bench.seen('log-read')).toMatchObject([{ partition: 'orders-0' }]);
});

it('a follower does not say where an epoch ends', () => {
  const { manager } = new Bench().start().create({ leader: 2 });
  expect(manager.endOffsetForEpoch('orders', 0, 0, 0).errorCode).toBe(
    errorCode.notLeaderOrFollower,
  );
});
