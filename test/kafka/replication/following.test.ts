import { describe, expect, it } from 'vitest';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import * as batch from '../../../src/kafka/records/batch.ts';
import { Bench, batchOf, fetchAnswer, otherTopicId, registration, topicId } from './bench.ts';
import { settle } from './manual-host.ts';

/** Records as a leader of this epoch would send them. */
function sentBatch(baseOffset: number, leaderEpoch: number, ...values: string[]): Uint8Array {
  const bytes = batchOf(...values);
  batch.setBaseOffset(bytes, 0, baseOffset);
  batch.setLeaderEpoch(bytes, 0, leaderEpoch);
  return bytes;
}

const following = (topic = {}) => new Bench({ topic }).start().create({ leader: 2 });

/** Follower 1 with three records of epoch 0. */
function withRecords(): Bench {
  const bench = following();
  const records = sentBatch(0, 0, 'a', 'b', 'c');
  bench.next().answer(fetchAnswer({ records, highWatermark: 2 }));
  return bench;
}

describe('a follower', () => {
  it('fetches from its leader under its broker epoch, one request at a time', () => {
    const bench = following();
    const { api, body, to } = bench.next();
    expect(bench.sent).toHaveLength(0);
    expect([api.name, to.host]).toEqual(['Fetch', 'b2']);
    expect(body).toMatchObject({
      replicaState: { replicaId: 1, replicaEpoch: 101 },
      maxWaitMs: 500,
      minBytes: 1,
      topics: [
        {
          topicId,
          partitions: [
            { partition: 0, currentLeaderEpoch: 0, fetchOffset: 0, lastFetchedEpoch: -1 },
          ],
        },
      ],
    });
  });

  it('appends what comes, takes over the high watermark, and fetches on', () => {
    const bench = withRecords();
    expect(bench.partition.log.logEndOffset).toBe(3);
    expect(bench.partition.highWatermark).toBe(2);
    const [part] = bench.next().body.topics[0].partitions;
    expect(part).toMatchObject({ fetchOffset: 3, lastFetchedEpoch: 0 });
  });

  it('goes on where its leader starts inside a batch, whatever it had before', () => {
    const bench = withRecords();
    const records = sentBatch(2, 0, 'x', 'y', 'z');
    bench.next().answer(fetchAnswer({ records, highWatermark: 5, logStartOffset: 3 }));
    const { log } = bench.partition;
    expect([log.logStartOffset, log.logEndOffset]).toEqual([3, 5]);
  });

  it('does not fetch before its process is registered (KIP-903)', () => {
    const bench = new Bench();
    bench.brokerEpoch = -1;
    bench.start().create({ leader: 2 });
    expect(bench.sent).toHaveLength(0);
    bench.brokerEpoch = 101;
    bench.tell();
    expect(bench.sent).toHaveLength(1);
  });

  it('asks all partitions of one leader in one request, and each leader by itself', () => {
    const bench = new Bench()
      .start()
      .create({ leader: 2 }, { index: 1, leader: 2 }, { index: 2, leader: 3 });
    const sent = bench.sent.map(({ body, to }) => [to.host, body.topics[0].partitions.length]);
    expect(sent).toEqual([
      ['b2', 2],
      ['b3', 1],
    ]);
  });

  it('cuts where epochs diverge, and asks again', () => {
    const bench = withRecords();
    bench.tell(bench.change({ leader: 3 }));
    bench.sent.shift();
    const divergingEpoch = { epoch: 0, endOffset: 2 };
    bench.next().answer(fetchAnswer({ divergingEpoch, highWatermark: 3 }));
    // The log is cut by whole batches, and its high watermark with it.
    expect(bench.partition.log.logEndOffset).toBe(0);
    expect(bench.partition.highWatermark).toBe(0);
    expect(bench.next().body.topics[0].partitions[0]).toMatchObject({ fetchOffset: 0 });
  });

  it('that forgets an empty epoch of its own asks with the one before', () => {
    const bench = withRecords();
    bench.tell(bench.change({ leader: 1 }));
    bench.tell(bench.change({ leader: 2 }));
    bench.sent.splice(0, bench.sent.length - 1);
    const asked = bench.next();
    expect(asked.body.topics[0].partitions[0]).toMatchObject({ lastFetchedEpoch: 1 });
    asked.answer(fetchAnswer({ divergingEpoch: { epoch: 0, endOffset: 3 } }));
    expect(bench.partition.log.logEndOffset).toBe(3);
    expect(bench.next().body.topics[0].partitions[0]).toMatchObject({ lastFetchedEpoch: 0 });
  });

  it('ignores what was asked under an older leader epoch', () => {
    const bench = following();
    const old = bench.next();
    bench.tell(bench.change({ leader: 2 }));
    old.answer(fetchAnswer({ records: sentBatch(0, 0, 'a'), highWatermark: 1 }));
    expect(bench.partition.log.logEndOffset).toBe(0);
    expect(bench.next().body.topics[0].partitions[0]).toMatchObject({ currentLeaderEpoch: 1 });
  });

  it('takes no records of an epoch above its leader’s (KAFKA-18723)', () => {
    const bench = following();
    bench.next().answer(fetchAnswer({ records: sentBatch(0, 5, 'a'), highWatermark: 1 }));
    expect(bench.partition.log.logEndOffset).toBe(0);
  });

  it('stops when it becomes the leader, and is fed by the new leader when it moves', () => {
    const bench = following();
    const old = bench.next();
    bench.tell(bench.change({ leader: 3 }));
    expect(bench.next().to.host).toBe('b3');
    old.answer(fetchAnswer({ records: sentBatch(0, 0, 'a') }));
    expect(bench.partition.log.logEndOffset).toBe(0);
    bench.tell(bench.change({ leader: 1 }));
    expect(bench.sent).toHaveLength(0);
    expect(bench.produce(1)).toMatchObject([{ errorCode: 0 }]);
  });

  it('that hears late of a restart of its leader does not wait for the process that has ended', () => {
    const bench = following();
    bench.next();
    bench.tell(bench.change({ leader: -1 }), registration(2, 202), bench.change({ leader: 2 }));
    expect(bench.next().body.topics[0].partitions).toMatchObject([{ currentLeaderEpoch: 2 }]);
  });

  it('rests after a failure, and a partition after its own', () => {
    const bench = new Bench().start().create({ leader: 2 }, { index: 1, leader: 2 });
    bench.next().fail();
    bench.world.advance(999_000);
    expect(bench.sent).toHaveLength(0);
    bench.world.advance(1000);
    bench.next().answer(fetchAnswer({ errorCode: errorCode.notLeaderOrFollower }));
    const alone = bench.next();
    expect(
      alone.body.topics[0].partitions.map((part: { partition: number }) => part.partition),
    ).toEqual([1]);
    bench.world.advance(1_000_000);
    alone.answer(fetchAnswer({ partitionIndex: 1 }));
    expect(bench.next().body.topics[0].partitions).toHaveLength(2);
  });

  it('survives damaged records: they are not appended, and asked for again', () => {
    const bench = following();
    const records = sentBatch(0, 0, 'a');
    records[records.length - 1] = (records.at(-1) ?? 0) ^ 1;
    bench.next().answer(fetchAnswer({ records }));
    expect(bench.partition.log.logEndOffset).toBe(0);
    bench.world.advance(1_000_000);
    expect(bench.next().body.topics[0].partitions[0]).toMatchObject({ fetchOffset: 0 });
  });

  it.each([
    ['cuts to the end of a leader that ends earlier', 0, 0, 0, 0],
    ['starts over where a leader starts later', 10, 20, 10, 10],
    ['asks again where the leader has its end after all', 0, 9, 0, 3],
  ])('that is out of range %s', (_, start, end, logStart, logEnd) => {
    const bench = withRecords();
    bench.next().answer(fetchAnswer({ errorCode: errorCode.offsetOutOfRange }));
    for (const offset of [end, start]) {
      const asked = bench.next();
      expect(asked.api.name).toBe('ListOffsets');
      expect(asked.body.topics[0].partitions[0].currentLeaderEpoch).toBe(0);
      const part = { partitionIndex: 0, errorCode: 0, timestamp: -1, offset, leaderEpoch: 0 };
      asked.answer({ topics: [{ name: 'orders', partitions: [part] }] });
    }
    const { log } = bench.partition;
    expect([log.logStartOffset, log.logEndOffset]).toEqual([logStart, logEnd]);
    bench.world.advance(1_000_000);
    expect(bench.next().body.topics[0].partitions[0]).toMatchObject({ fetchOffset: logEnd });
  });

  it('drops what its leader has deleted', () => {
    const bench = withRecords();
    bench.next().answer(fetchAnswer({ highWatermark: 3, logStartOffset: 2 }));
    expect(bench.partition.log.logStartOffset).toBe(2);
  });

  it('of a topic that flushes fetches on only when its disk has what came', async () => {
    const bench = following({ flushMessages: 1 });
    bench.next().answer(fetchAnswer({ records: sentBatch(0, 0, 'a') }));
    expect(bench.tell().sent).toHaveLength(0);
    await settle();
    expect(bench.sent).toHaveLength(1);
    expect(bench.next().body.topics[0].partitions[0]).toMatchObject({ fetchOffset: 1 });
  });

  it('of a topic that flushes stops for good when its disk fails', async () => {
    const bench = following({ flushMessages: 1 });
    await settle();
    bench.next().answer(fetchAnswer({ records: sentBatch(0, 0, 'a') }));
    bench.world.disk.broken = true;
    await settle();
    expect(bench.world.exitCode).toBe(1);
    expect(bench.sent).toHaveLength(0);
  });

  it('of full answers lets those at the end of the request come to the front', () => {
    const node = { replicaFetchResponseMaxBytes: 100 };
    const bench = new Bench({ node }).start().create({ leader: 2 }, { index: 1, leader: 2 });
    const order = (body: ReturnType<Bench['next']>['body']) =>
      body.topics[0].partitions.map((part: { partition: number }) => part.partition);
    const first = bench.next();
    expect(order(first.body)).toEqual([0, 1]);
    first.answer(fetchAnswer({ records: sentBatch(0, 0, 'a') }));
    expect(order(bench.next().body)).toEqual([1, 0]);
  });

  it('on a stopping broker is fed while it is in the ISR', () => {
    const bench = following();
    bench.manager.beginShutdown();
    bench.tell(bench.change({ leader: 3 }));
    expect(bench.sent.map(({ to }) => to.host)).toEqual(['b2', 'b3']);
    bench.tell(bench.change({ leader: 2, isr: [2, 3] }));
    expect(bench.sent).toHaveLength(2);
  });
});

describe('a fetcher', () => {
  const indexes = ({ body }: ReturnType<Bench['next']>): number[] =>
    body.topics[0].partitions.map((part: { partition: number }) => part.partition);
  const two = () => new Bench().start().create({ leader: 2 }, { index: 1, leader: 2 });
  const inSession = { ...fetchAnswer({ records: null }), sessionId: 7 };

  it('says in a session only what has changed, and who has left', () => {
    const bench = two();
    bench.next().answer(inSession);
    bench.tell(bench.change({ index: 1, leader: 1 }));
    const second = bench.next();
    expect(second.body).toMatchObject({ sessionId: 7, sessionEpoch: 1, topics: [] });
    const { partitions } = fetchAnswer({ partitionIndex: 1, records: batchOf('a') }).responses[0]!;
    second.answer({
      ...inSession,
      responses: [otherTopicId, topicId].map((id) => ({ topicId: id, partitions })),
    });
    expect(bench.next().body.forgottenTopicsData).toMatchObject([{ topicId, partitions: [1] }]);
    expect([bench.seen('batch-appended'), bench.closed]).toEqual([[], []]);
  });

  it.each([
    ['at once where its session is gone', errorCode.fetchSessionIdNotFound, 1],
    ['after a rest where the whole fetch is refused', errorCode.unknownServerError, 0],
    ['after a rest where no answer comes', null, 0],
  ])('asks for all again %s', (_, code, atOnce) => {
    const bench = two();
    bench.next().answer(inSession);
    if (code === null) bench.next().fail();
    else bench.next().answer({ ...inSession, errorCode: code });
    expect(bench.sent).toHaveLength(atOnce);
    bench.world.advance(1_000_000);
    expect(bench.sent.map((one) => [one.body.sessionEpoch, indexes(one)])).toEqual([[0, [0, 1]]]);
  });

  it('wakes each partition when its own rest is over, or a new epoch begins', () => {
    const bench = two();
    const refuse = (partitionIndex: number) =>
      bench.next().answer(fetchAnswer({ partitionIndex, errorCode: errorCode.fencedLeaderEpoch }));
    refuse(0);
    bench.world.advance(400_000);
    refuse(1);
    for (const [us, index] of [
      [600_000, 0],
      [400_000, 1],
    ] as const) {
      bench.world.advance(us - 1);
      expect(bench.sent).toEqual([]);
      bench.world.advance(1);
      expect(bench.sent.map(indexes)).toEqual([[index]]);
      refuse(index);
    }
    bench.tell(bench.change({ leader: 2 }));
    expect(bench.sent.map(indexes)).toEqual([[0]]);
  });

  it.each([
    [0, [otherTopicId, topicId]],
    [1, [topicId, otherTopicId]],
  ])('rotates topics behind half-full answers (%i bytes short)', (spare, order) => {
    const records = sentBatch(0, 0, 'a');
    const node = { replicaFetchResponseMaxBytes: 2 * records.length + spare };
    const bench = new Bench({ node }).start();
    bench.create({ leader: 2 }, { topic: 'other', topicId: otherTopicId, leader: 2 });
    const answer = fetchAnswer({ records });
    answer.responses.push({ ...fetchAnswer({}).responses[0]!, topicId: otherTopicId });
    bench.next().answer(answer);
    expect(bench.next().body.topics).toMatchObject(order.map((id) => ({ topicId: id })));
  });

  const gone = { type: 'unregister-broker', body: { brokerId: 2, brokerEpoch: 102 } } as const;
  const deleted = { type: 'remove-topic', body: { topicId } } as const;

  it.each([
    ['stays with a leader that is where it was', registration(2, 102), [], []],
    ['follows its leader to another host', registration(2, 102, { host: 'c' }), ['b2'], ['c:9092']],
    ['follows it to another port', registration(2, 102, { port: 1 }), ['b2'], ['b2:1']],
    ['ends with its registration', gone, ['b2'], []],
    ['ends with its last partition', deleted, ['b2'], []],
  ])('%s', (_, news, closed, asked) => {
    const bench = following();
    bench.next();
    bench.tell(news);
    const addresses = bench.sent.map(({ to }) => `${to.host}:${to.port}`);
    expect([bench.closed, addresses]).toEqual([closed, asked]);
  });

  it('asks for nothing more after a shutdown', async () => {
    const bench = two();
    bench.next().answer(fetchAnswer({ errorCode: errorCode.fencedLeaderEpoch }));
    await bench.manager.shutdown();
    bench.next().fail();
    expect([bench.closed, bench.sent, bench.world.timersPending]).toEqual([['b2'], [], 0]);
  });

  it('asks by the broker’s settings, and says where its log starts', () => {
    const node = {
      replicaFetchMaxBytes: 11,
      replicaFetchResponseMaxBytes: 2200,
      replicaSocketTimeoutMs: 33,
    };
    const bench = new Bench({ node }).start().create({ leader: 2 });
    const records = sentBatch(0, 0, 'a', 'b', 'c');
    bench.next().answer(fetchAnswer({ records, highWatermark: 1, logStartOffset: 2 }));
    const asked = bench.next();
    // It deletes nothing that it does not know to be committed.
    const partitions = [{ partitionMaxBytes: 11, logStartOffset: 1 }];
    expect(asked).toMatchObject({
      timeoutUs: 33_000,
      body: { maxBytes: 2200, topics: [{ partitions }] },
    });
    asked.answer(fetchAnswer({ errorCode: errorCode.offsetOutOfRange }));
    expect(bench.next().timeoutUs).toBe(33_000);
  });

  it('names no topic of which all partitions rest, and says why they do', () => {
    const bench = new Bench().start();
    bench.create({ leader: 2 }, { topic: 'other', topicId: otherTopicId, leader: 2 });
    bench.next().answer(fetchAnswer({ records: sentBatch(0, 0, 'a').fill(9, -1) }));
    const asked = bench.next();
    expect(asked.body.topics).toMatchObject([{ topicId: otherTopicId }]);
    asked.fail();
    expect(bench.world.logged).toEqual([
      expect.stringMatching(/^warn: CORRUPT_MESSAGE/),
      'debug: fetch from b2:9092 failed: disconnected',
    ]);
  });

  it('rotates past partitions and topics that have left, or got no records', () => {
    const bench = new Bench({ node: { replicaFetchResponseMaxBytes: 100 } }).start();
    bench.create(...[0, 1, 2, 3].map((index) => ({ index, leader: 2 })));
    bench.tell(bench.change({ index: 1, leader: 1 }));
    const partitions = [batchOf('a'), batchOf('a'), null].flatMap(
      (records, partitionIndex) =>
        fetchAnswer({ partitionIndex, records }).responses[0]!.partitions,
    );
    const responses = [otherTopicId, topicId].map((id) => ({ topicId: id, partitions }));
    bench.next().answer({ errorCode: 0, sessionId: 0, responses });
    expect(indexes(bench.next())).toEqual([2, 3, 0]);
  });

  it('ends where nobody leads, and begins when its leader registers', () => {
    const bench = following();
    bench.next();
    bench.tell(bench.change({ leader: -1 }));
    expect([bench.closed, bench.partition.follower]).toEqual([['b2'], null]);
    expect(bench.tell(gone, bench.change({ leader: 2 })).sent).toEqual([]);
    expect(indexes(bench.tell(registration(2, 202)).next())).toEqual([0]);
  });
});

describe('a follower that asks where its leader’s log ends and starts', () => {
  const at = (offset: number, code = 0) => ({
    topics: [{ partitions: [{ errorCode: code, offset }] }],
  });
  function asking(): Bench {
    const bench = withRecords();
    bench.next().answer(fetchAnswer({ errorCode: errorCode.offsetOutOfRange }));
    return bench;
  }

  it('fetches on at once behind a cut, and writes down its lower high watermark', async () => {
    const bench = asking();
    await bench.run(5000);
    for (const timestamp of [-1, -2]) {
      const { answer, body } = bench.next();
      const partitions = [{ partitionIndex: 0, currentLeaderEpoch: 0, timestamp }];
      const topics = [{ name: 'orders', partitions }];
      expect(body).toEqual({ replicaId: 1, isolationLevel: 0, topics });
      answer(at(0));
    }
    expect(bench.sent.map(({ api }) => api.name)).toEqual(['Fetch']);
    await bench.run();
    expect(bench.world.disk.text('data/replication-offset-checkpoint')).toContain('orders 0 0');
  });

  it.each([
    ['no answer', [null]],
    ['an error', [at(0, errorCode.fencedLeaderEpoch)]],
    ['no offset', [at(-1)]],
    ['no partition', [{ topics: [] }]],
    ['an end but no start', [at(0), null]],
    ['a range that holds its end', [at(9), at(0)]],
  ])('cuts nothing, and rests, on %s', (_, answers) => {
    const bench = asking();
    for (const answer of answers) bench.next().answer(answer);
    expect(bench.sent).toEqual([]);
    bench.world.advance(1_000_000);
    expect(bench.next().body.topics[0].partitions).toMatchObject([{ fetchOffset: 3 }]);
  });

  it('cuts nothing on what it asked in a former epoch', () => {
    const bench = asking();
    bench.next().answer(at(0));
    bench.tell(bench.change({ leader: 2 }));
    bench.next().answer(at(0));
    expect(bench.partition.log.logEndOffset).toBe(3);
  });

  it.each([
    ['its leader has registered anew', () => registration(2, 202)],
    ['it leads', (bench: Bench) => bench.change({ leader: 1 })],
  ])('cuts nothing, and sets no timer, once %s', (_, news) => {
    const bench = asking();
    bench.next().answer(at(0));
    const { timersSet } = bench.tell(news(bench)).world;
    bench.next().answer(at(0));
    expect([bench.partition.log.logEndOffset, bench.world.timersSet]).toEqual([3, timersSet]);
  });
});
