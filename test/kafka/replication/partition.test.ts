import { describe, expect, it } from 'vitest';
import { emptyDelta } from '../../../src/kafka/metadata/image.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import { setBaseOffset } from '../../../src/kafka/records/batch.ts';
import { Bench, batchOf, fetchAnswer, otherTopicId, setting, topicRemoval } from './bench.ts';

describe('a new setting of a topic', () => {
  it('has records flushed in time that were there before it', async () => {
    const bench = new Bench().start().create({});
    bench.produce(1);
    await bench.tell(setting('flush.ms', '50')).run(49);
    expect(bench.partition.log.recoveryPoint).toBe(0);
    await bench.run(1);
    expect(bench.partition.log.recoveryPoint).toBe(1);
  });

  it('that needs fewer in sync commits what has waited', () => {
    const bench = new Bench({ topic: { minInsyncReplicas: 2 } }).start().create({});
    const results = bench.produce(-1);
    bench.tell(bench.change({ isr: [1] }));
    expect(results).toEqual([]);
    bench.tell(setting('min.insync.replicas', '1'));
    expect(results).toMatchObject([{ errorCode: 0 }]);
  });

  it('holds for replicas that are there, are made, or are found by the next process', () => {
    const limit = setting('max.message.bytes', '10');
    const bench = new Bench().start().create({}).tell(limit).create({ index: 1 });
    const next = new Bench({ world: bench.world }).start(false);
    next.tell(...next.creation({}), limit);
    const results = [
      bench.produce(1),
      bench.produce(1, batchOf('x'), 0, { index: 1 }),
      next.produce(1),
    ];
    expect(results.flat()).toMatchObject(Array(3).fill({ errorCode: errorCode.messageTooLarge }));
    const used = { by: 'partition', settings: { maxMessageBytes: 10 } };
    expect(next.seen('settings-used').at(-1)).toMatchObject(used);
  });
});

describe('a replica', () => {
  it('keeps its role against metadata that are not newer', () => {
    const bench = new Bench().start().create({});
    const { partition } = bench.tell(bench.change({ isr: [1, 2] }));
    for (const partitionEpoch of [0, 1])
      partition.onMetadata({ ...partition.state!, leader: 2, partitionEpoch });
    expect(bench.produce(1)).toMatchObject([{ errorCode: 0 }]);
  });

  it('makes way for a topic of its name, also before it hears that its own is deleted', () => {
    const bench = new Bench().start().create({});
    const waiting = bench.produce(-1);
    const { image, manager } = bench;
    const delta = emptyDelta();
    image.apply(topicRemoval, image.appliedOffset + 1);
    for (const record of bench.creation({ topicId: otherTopicId }))
      image.apply(record, image.appliedOffset + 1, delta);
    manager.onMetadata(image, delta);
    expect([...manager.partitions].map(({ topicId }) => topicId)).toEqual([otherTopicId]);
    expect(waiting).toMatchObject([{ errorCode: errorCode.notLeaderOrFollower }]);
    expect(bench.world.disk.list('data')).toEqual(['orders-0']);
  });

  it('takes new settings of its topic, though the image has lost that topic since', () => {
    const bench = new Bench().start().create({});
    const { image, manager } = bench;
    image.apply(topicRemoval, image.appliedOffset + 1);
    manager.onMetadata(image, { ...emptyDelta(), configs: new Set(['orders']) });
    expect([[...manager.partitions].length, bench.world.logged]).toEqual([1, []]);
  });

  it('that is deleted leaves no flush behind, and nothing to tell the controller', async () => {
    const bench = new Bench({ directories: ['data'], topic: { flushMs: 50 } }).start();
    const { timersPending } = bench.world;
    bench.create({ recovering: true }).produce(1);
    await bench.tell(topicRemoval).run();
    expect([bench.assignments, bench.proposals, bench.world.timersPending]).toEqual([
      [],
      [],
      timersPending,
    ]);
  });
});

describe('a follower that cuts its log', () => {
  const checkpoints = ({ world }: Bench) =>
    ['replication-offset-checkpoint', 'recovery-point-offset-checkpoint'].map((name) =>
      Number(world.disk.text(`data/${name}`)?.split(' ')[2] ?? -1),
    );
  function take(bench: Bench, offset: number, highWatermark: number): void {
    const records = batchOf('x');
    setBaseOffset(records, 0, offset);
    bench.next().answer(fetchAnswer({ records, highWatermark }));
  }
  /** Has two durable records, and cuts the second. */
  async function cutting(highWatermark: number): Promise<Bench> {
    const bench = new Bench().start().create({ leader: 2 });
    for (const offset of [0, 1]) take(bench, offset, highWatermark);
    await bench.partition.log.flush();
    bench.partition.truncateTo(1);
    bench.next().answer(fetchAnswer({}));
    return bench;
  }

  it.each([
    ['writes both checkpoints at once where it loses what was committed', 2, [1, 1]],
    ['writes none else', 1, [-1, -1]],
  ])('%s', async (_, highWatermark, offsets) => {
    const bench = await cutting(highWatermark);
    await bench.run();
    expect(checkpoints(bench)).toEqual(offsets);
  });

  it('vouches for what came behind the cut only once the cut is durable', async () => {
    const bench = await cutting(1);
    bench.world.disk.holdSyncs();
    take(bench, 1, 2);
    expect([bench.partition.highWatermark, bench.partition.lastingHighWatermark]).toEqual([2, 1]);
  });

  it('ends the process where the cut cannot be made durable', async () => {
    const bench = await cutting(1);
    bench.world.disk.broken = true;
    await bench.run();
    expect(bench.world.exitCode).toBe(1);
  });
});
