/** Work that is held at a delay point, and what may happen meanwhile. */
import { describe, expect, it } from 'vitest';
import type { KafkaPoint } from '../../../src/kafka/points.ts';
import { Bench, batchOf, fetchAnswer, registration, topicRemoval } from './bench.ts';

function holding(point: KafkaPoint, topic = {}) {
  const bench = new Bench({ topic }).start();
  return { bench, release: bench.world.hold(point) };
}

type Meanwhile = (bench: Bench) => unknown;
const nothing: Meanwhile = () => {};
const newEpoch: Meanwhile = (bench) => bench.tell(bench.change({ leader: 2 }));
const shutdown: Meanwhile = (bench) => bench.manager.shutdown();

describe('at a delay point', () => {
  it('the answer to a produce stays a success, though the lead is lost meanwhile', () => {
    const { bench, release } = holding('append-acknowledged');
    const results = bench.create({ isr: [1] }).produce(-1);
    newEpoch(bench);
    expect(results).toEqual([]);
    release();
    expect(results).toMatchObject([{ errorCode: 0, baseOffset: 0 }]);
  });

  it.each([
    ['is sent once, in the epoch of then', newEpoch, [1]],
    ['is not sent after a shutdown', shutdown, []],
  ])('a first fetch %s', async (_, meanwhile, epochs) => {
    const { bench, release } = holding('fetcher-started');
    await meanwhile(bench.create({ leader: 2 }));
    expect(bench.sent).toEqual([]);
    release();
    expect(bench.sent.map(({ body }) => body.topics[0].partitions[0].currentLeaderEpoch)).toEqual(
      epochs,
    );
  });

  it('a fetcher that is to stop takes and asks nothing, and its end spares the next', () => {
    const { bench, release } = holding('fetcher-stopped');
    bench.create({ leader: 2 }).tell(bench.change({ leader: -1 }));
    newEpoch(bench);
    bench.next().answer(fetchAnswer({ records: batchOf('a') }));
    expect([bench.partition.log.logEndOffset, bench.sent.length, bench.closed]).toEqual([0, 1, []]);
    release();
    bench.next().answer(fetchAnswer({ records: batchOf('a') }));
    expect([bench.partition.log.logEndOffset, bench.closed]).toEqual([1, ['b2']]);
  });

  it.each<[string, Meanwhile, number, number]>([
    ['is applied before the next fetch is sent', (bench) => bench.tell(), 1, 1],
    ['is dropped in a new epoch', newEpoch, 0, 1],
    [
      'is dropped once its sender has registered anew',
      (bench) => bench.tell(registration(2, 202)),
      0,
      1,
    ],
    ['is dropped after a shutdown', shutdown, 0, 0],
  ])('a leader’s answer %s', async (_, meanwhile, end, fetches) => {
    const { bench, release } = holding('fetch-answer-applied');
    bench
      .create({ leader: 2 })
      .next()
      .answer(fetchAnswer({ records: batchOf('a') }));
    await meanwhile(bench);
    expect(bench.partition.log.logEndOffset).toBe(0);
    release();
    expect([bench.partition.log.logEndOffset, bench.sent.length]).toEqual([end, fetches]);
  });

  it.each([
    ['keeps the next one waiting', nothing, 1],
    ['is not sent after a shutdown', shutdown, 0],
  ])('a proposal %s', async (_, meanwhile, requests) => {
    const { bench, release } = holding('isr-proposal-sent');
    bench.create({ isr: [1] }, { index: 1, isr: [1] });
    for (const index of [0, 1]) {
      bench.fetch({ replicaId: 2, replicaEpoch: 102 }, { index });
      await bench.run();
    }
    await meanwhile(bench);
    expect(bench.proposals).toEqual([]);
    release();
    expect(bench.proposals).toHaveLength(requests);
  });

  it.each([
    ['has it sent again only afterwards', nothing, 2],
    ['has no effect after a shutdown', shutdown, 1],
  ])('the failure of a proposal %s', async (_, meanwhile, requests) => {
    const { bench, release } = holding('isr-proposal-answered');
    await bench.create({ isr: [1], recovering: true }).run();
    bench.proposals[0]?.done(null, 'disconnected');
    await meanwhile(bench);
    await bench.run(50);
    expect(bench.proposals).toHaveLength(1);
    release();
    await bench.run(50);
    expect([bench.proposals.length, bench.world.logged.length]).toEqual([requests, requests - 1]);
  });

  it('a flush that has ended lets neither a leader answer nor a follower fetch on', async () => {
    const { bench, release } = holding('flush-finished', { flushMessages: 1 });
    const results = bench.create({}, { index: 1, leader: 2 }).produce(1);
    bench.next().answer(fetchAnswer({ partitionIndex: 1, records: batchOf('a') }));
    await bench.run();
    expect([bench.partition.log.recoveryPoint, results, bench.sent]).toEqual([1, [], []]);
    release();
    await bench.run();
    expect([results.length, bench.sent.length]).toEqual([1, 1]);
  });

  it('a checkpoint holds up the next, and vouches for no replica that has gone', async () => {
    const { bench, release } = holding('checkpoint-written');
    const text = () => bench.world.disk.text('data/replication-offset-checkpoint');
    await bench.create({}).run(5000);
    await bench.tell(topicRemoval).run();
    expect(text()).toContain('orders 0 0');
    release();
    await bench.run();
    expect([text(), bench.seen('high-watermark-stored')]).toEqual(['0\n0\n', []]);
  });
});
