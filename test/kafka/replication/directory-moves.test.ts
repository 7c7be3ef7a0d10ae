import { describe, expect, it } from 'vitest';
import { lostDirectory } from '../../../src/kafka/metadata/directories.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import { highWatermarkCheckpoint } from '../../../src/kafka/replication/maintenance/checkpoints.ts';
import {
  answerAssignment,
  Bench,
  batchOf,
  directoryIds,
  otherTopicId,
  topicId,
  topicRemoval,
} from './bench.ts';
import { ManualHost, settle } from './manual-host.ts';

const directories = ['data', 'disk2'];
const [first, second] = directoryIds;
const move = ({ manager }: Bench, to: string) => manager.moveToDirectory('orders', 0, `/${to}`);
const holders = ({ world }: Bench) =>
  directories.filter((path) => world.disk.exists(`${path}/orders-0`));
const restarted = ({ world }: Bench) =>
  new Bench({ world: new ManualHost(world.disk), directories }).start(false);

/** A leader has copied its committed record, and waits for the controller to take note. */
async function moving(directory: string = first, to = 'disk2'): Promise<Bench> {
  const bench = new Bench({ directories }).start().create({ directory });
  bench.produce(1);
  for (const id of [2, 3]) bench.follow(id, 1);
  await bench.run(5000);
  expect(move(bench, to)).toBe(errorCode.none);
  await bench.run();
  return bench;
}

async function finish(bench: Bench): Promise<string> {
  await bench.run();
  const told = answerAssignment(bench, true);
  await bench.run();
  return told;
}

describe('a move to another log directory', () => {
  it('takes all records along, and leaves nothing behind once the controller knows', async () => {
    const bench = await moving();
    bench.produce(1, batchOf('late'));
    const before = bench.follow(2, 0);
    expect([bench.partition.store.path, holders(bench)]).toEqual(['data', directories]);
    expect(await finish(bench)).toBe(second);
    expect([bench.partition.store.path, holders(bench)]).toEqual(['disk2', ['disk2']]);
    expect([bench.follow(2, 0), bench.partition.log.recoveryPoint]).toEqual([before, 2]);
    expect(bench.manager.moveOf(bench.partition)).toBeUndefined();
    expect(bench.world.disk.text(`disk2/${highWatermarkCheckpoint}`)).toContain('orders 0 1');
    bench.produce(1);
    expect(bench.seen('batch-appended')).toHaveLength(3);
    expect(move(bench, 'data')).toBe(errorCode.none);
    await finish(bench);
    expect(bench.world.disk.text('data/orders-0/partition.metadata')).toContain('moves: 2');
  });

  it.each([
    ['cut', ({ partition }: Bench) => partition.truncateTo(0), 0],
    ['begun anew', ({ partition }: Bench) => partition.truncateFullyAndStartAt(5), 5],
  ])('follows a log that is %s meanwhile', async (_, change, start) => {
    const bench = await moving();
    change(bench);
    bench.produce(1, batchOf('other'));
    const { records } = bench.follow(2, start)[0]!;
    await finish(bench);
    const { log } = bench.partition;
    expect([log.directory, log.logStartOffset]).toEqual(['disk2/orders-0', start]);
    expect(log.read(start, 1000, 9)).toEqual(records);
  });

  it('is ended neither by the same wish, by metadata, nor by a refusal', async () => {
    const bench = await moving();
    expect(move(bench, 'disk2')).toBe(errorCode.none);
    bench.tell(bench.change({ directory: second }));
    answerAssignment(bench, true, errorCode.notLeaderOrFollower);
    await bench.run();
    expect([bench.partition.store.path, bench.assignments]).toEqual(['data', []]);
  });

  it('is called off by a wish for where the replica is, and the controller is told', async () => {
    const bench = await moving();
    expect(move(bench, 'data')).toBe(errorCode.none);
    expect([await finish(bench), await finish(bench)]).toEqual([second, first]);
    expect([bench.partition.store.path, holders(bench)]).toEqual(['data', ['data']]);
  });

  it('is called off when its target fails, and the replica is served on', async () => {
    const bench = await moving();
    bench.world.disk.fails = (path) => path.startsWith('disk2');
    bench.produce(1);
    expect([await finish(bench), await finish(bench)]).toEqual([second, first]);
    expect(bench.manager.moveOf(bench.partition)).toBeUndefined();
    expect(bench.produce(1)).toMatchObject([{ errorCode: 0, baseOffset: 2 }]);
    expect(move(bench, 'disk2')).toBe(errorCode.kafkaStorageError);
  });

  it('is refused for an unknown directory or replica, and after the shutdown', async () => {
    const bench = await moving();
    expect(move(bench, 'disk3')).toBe(errorCode.logDirNotFound);
    expect(bench.manager.moveToDirectory('orders', 1, '/data')).toBe(errorCode.replicaNotAvailable);
    await bench.manager.shutdown();
    expect(move(bench, 'data')).toBe(errorCode.replicaNotAvailable);
    expect([bench.manager.moveOf(bench.partition), holders(bench)]).toEqual([
      undefined,
      directories,
    ]);
  });

  it('is refused while the copy of before the last one is still there', async () => {
    const bench = await moving();
    answerAssignment(bench, true);
    for (let turn = 0; turn < 50 && bench.manager.moveOf(bench.partition); turn++)
      await Promise.resolve();
    expect(move(bench, 'data')).toBe(errorCode.kafkaStorageError);
  });

  it('copies a mebibyte an event, and tells the controller only when it has all', async () => {
    const bench = new Bench({ directories }).start().create({ directory: first });
    for (let i = 0; i < 3; i++) bench.produce(1, batchOf('x'.repeat(400_000)));
    move(bench, 'disk2');
    await settle();
    expect([bench.manager.moveOf(bench.partition)?.log.logEndOffset, bench.assignments]).toEqual([
      2,
      [],
    ]);
    expect(await finish(bench)).toBe(second);
    expect(bench.partition.log.logEndOffset).toBe(3);
  });

  it('waits until what was durable is so in the new place', async () => {
    const bench = await moving();
    await bench.partition.log.flush();
    const release = bench.world.disk.holdSyncs();
    await finish(bench);
    expect(bench.partition.store.path).toBe('data');
    release();
    await bench.run();
    expect(bench.partition.store.path).toBe('disk2');
  });

  it('keeps the former copy until the new is durable, then removes it for good', async () => {
    const bench = await moving();
    const { disk } = bench.world;
    const release = disk.holdSyncs();
    await finish(bench);
    const { lastingHighWatermark, store } = bench.partition;
    expect([store.path, lastingHighWatermark, holders(bench)]).toEqual(['disk2', 1, directories]);
    release();
    await bench.run();
    expect([holders(bench), disk.synced.at(-1)]).toEqual([['disk2'], 'data']);
    expect(disk.text('disk2/recovery-point-offset-checkpoint')).toContain('orders 0 1');
    expect(bench.seen('high-watermark-restored')).toMatchObject([
      { highWatermark: 0 },
      { highWatermark: 1 },
    ]);
  });

  it('does not remove a topic that was made anew where it came from', async () => {
    const bench = await moving();
    const release = bench.world.hold('checkpoint-written');
    await finish(bench);
    bench.tell(topicRemoval, ...bench.creation({ topicId: otherTopicId, directory: first }));
    release();
    await bench.run();
    expect(bench.world.disk.text('data/orders-0/partition.metadata')).toContain(otherTopicId);
  });

  it('is called off where the replica turns out to be damaged', async () => {
    const bench = (await moving()).damage();
    expect(() => bench.manager.led('orders', 0, 0)?.read(0, 1000)).toThrow('CORRUPT_MESSAGE');
    expect([await finish(bench), await finish(bench)]).toEqual([second, lostDirectory]);
    expect(holders(bench)).toEqual(['data']);
  });

  it('that is called off before it has copied names no other place to the controller', async () => {
    const bench = new Bench({ directories }).start().create({ directory: first });
    for (const to of ['disk2', 'data']) move(bench, to);
    expect([await finish(bench), bench.assignments, holders(bench)]).toEqual([first, [], ['data']]);
  });

  it('that is called off as it catches up for the last time does not take place', async () => {
    const bench = await moving();
    bench.produce(1);
    answerAssignment(bench, true);
    await settle();
    move(bench, 'data');
    await bench.run();
    expect([bench.partition.store.path, holders(bench), bench.failedDirectories]).toEqual([
      'data',
      ['data'],
      [],
    ]);
  });
});

describe('a move that the end of the process cut short', () => {
  it('is taken up again', async () => {
    const next = restarted(await moving()).create({ directory: first });
    expect(next.partition.store.path).toBe('data');
    expect(await finish(next)).toBe(second);
    expect([holders(next), next.partition.log.logEndOffset]).toEqual([['disk2'], 1]);
  });

  it('leaves no copy of a topic that has gone', async () => {
    expect(holders(restarted(await moving()).tell())).toEqual([]);
  });

  it.each([
    ['data', 'disk2', first, second],
    ['disk2', 'data', second, first],
  ])('from %s to %s counts the later copy', async (from, to, before, after) => {
    const bench = await moving(before, to);
    const { disk } = bench.world;
    await bench.partition.log.flush();
    await bench.manager.directories.writeRecoveryPoints(bench.manager.partitions);
    const left = [...disk.files].filter(([path]) => path.startsWith(from));
    await finish(bench);
    disk.makeDirectory(`${from}/orders-0`);
    for (const [path, content] of left) disk.files.set(path, content);
    disk.remove(`${to}/${highWatermarkCheckpoint}`);
    const next = restarted(bench).create({ directory: after });
    const { highWatermark, store } = next.partition;
    expect([store.path, highWatermark, next.manager.partitions.size]).toEqual([to, 1, 1]);
    await next.run();
    expect([holders(next), next.incomplete]).toEqual([[to], []]);
    expect(disk.text(`${to}/${highWatermarkCheckpoint}`)).toBe(`0\n1\norders 0 1 ${topicId}\n`);
  });

  it('leaves only a stray of a topic that has gone, once the later copy serves', async () => {
    const bench = await moving();
    bench.world.disk.holdSyncs();
    await finish(bench);
    const next = restarted(bench).tell();
    expect([holders(next), next.world.disk.exists(`disk2/orders-0.${topicId}-stray`)]).toEqual([
      [],
      true,
    ]);
  });
});
