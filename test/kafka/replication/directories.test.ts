/** Several log directories, one of which is slow or fails while others wait for it. */
import { describe, expect, it } from 'vitest';
import { defaultTopicSettings } from '../../../src/kafka/config.ts';
import { readText } from '../../../src/kafka/log/durable-file.ts';
import { lostDirectory } from '../../../src/kafka/metadata/directories.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import * as batch from '../../../src/kafka/records/batch.ts';
import {
  answerAssignment,
  Bench,
  batchOf,
  directoryIds,
  fetchAnswer,
  otherTopicId,
  topicId,
} from './bench.ts';
import { ManualHost, settle } from './manual-host.ts';

const directories = ['data', 'disk2'];
const topic = { flushMessages: 1 };

function breakDirectory({ world: { disk } }: Bench, directory: string): void {
  disk.fails = (path) => path.startsWith(directory);
}

describe('a follower that flushes what it fetches', () => {
  it('goes on with its other directories when one fails in a flush', async () => {
    const bench = new Bench({ directories, topic });
    bench.start().create({ leader: 2 }, { index: 1, leader: 2 });
    await settle();
    const [first, second] = [...bench.manager.partitions];
    expect([first?.store.path, second?.store.path]).toEqual(directories);
    const records = batchOf('a');
    batch.setLeaderEpoch(records, 0, 0);
    bench.next().answer(fetchAnswer({ partitionIndex: 1, records }));
    breakDirectory(bench, 'disk2');
    await settle();
    expect([...bench.manager.partitions]).toEqual([first]);
    expect(bench.next().body.topics[0].partitions).toMatchObject([{ partition: 0 }]);
  });
});

describe('a leader that flushes what it takes', () => {
  it('says of what came during a move only that it is durable once it is so in the new place', async () => {
    const bench = new Bench({ directories, topic });
    bench.start().create({ replicas: [1] });
    await settle();
    expect(bench.manager.moveToDirectory('orders', 0, '/disk2')).toBe(0);
    await settle();
    bench.world.advance(0);
    const release = bench.world.disk.holdSyncs();
    const results = bench.produce(1);
    answerAssignment(bench, true);
    for (let turn = 0; turn < 3; turn++) {
      await settle();
      bench.world.advance(0);
    }
    expect(bench.partition.store.path).toBe('disk2');
    bench.world.advance(20_000_000);
    expect([results, bench.partition.highWatermark]).toEqual([[], 0]);
    release();
    await settle();
    expect(results).toMatchObject([{ errorCode: 0, baseOffset: 0 }]);
    expect(bench.partition.highWatermark).toBe(1);
  });
});

describe('a damaged replica that is to move to another directory', () => {
  const moving = async (replicas: number[]): Promise<Bench> => {
    const bench = new Bench({ directories }).start().create({ replicas });
    bench.produce(1);
    const file = bench.world.disk.open('data/orders-0/00000000000000000000.log');
    file.write(file.size() - 1, Uint8Array.of(99));
    expect(bench.manager.moveToDirectory('orders', 0, '/disk2')).toBe(0);
    for (let turn = 0; turn < 3; turn++) {
      await settle();
      bench.world.advance(0);
    }
    expect(bench.manager.moveOf(bench.partition)).toBeUndefined();
    expect(bench.world.disk.list('disk2')).toEqual([]);
    return bench;
  };

  it('is given up where others have its records', async () => {
    expect(answerAssignment(await moving([1, 2, 3]), true)).toBe(lostDirectory);
  });

  it('stays where it is when nobody else has them, and is served on', async () => {
    const bench = await moving([1]);
    expect(answerAssignment(bench, true)).toBe(bench.partition.store.id);
    expect(bench.produce(1)).toMatchObject([{ errorCode: 0, baseOffset: 1 }]);
  });
});

describe('a leader whose log directory fails while it moves to another one', () => {
  it('is looked for by the controller where it lies, and so given up', async () => {
    const bench = new Bench({ directories }).start();
    bench.create({ topic: 'first', topicId: otherTopicId }, {});
    const [, partition] = [...bench.manager.partitions];
    expect(partition?.store.path).toBe('disk2');
    const failing = await toldDirectory(bench);
    expect(bench.manager.moveToDirectory('orders', 0, '/data')).toBe(0);
    await settle();
    expect(await toldDirectory(bench)).not.toBe(failing);
    breakDirectory(bench, 'disk2');
    expect(bench.produce(1)).toMatchObject([{ errorCode: errorCode.kafkaStorageError }]);
    expect(await toldDirectory(bench)).toBe(failing);
  });
});

/** Where the broker says that `orders-0` lies, of which the controller takes note. */
async function toldDirectory(bench: Bench): Promise<string | undefined> {
  await settle();
  bench.world.advance(0);
  const sent = bench.assignments.shift();
  const directories = sent?.request.directories.map(({ id, topics }) => ({
    id,
    topics: topics.map(({ partitions, topicId: of }) => ({
      topicId: of,
      partitions: partitions.map((one) => ({ ...one, errorCode: 0 })),
    })),
  }));
  sent?.done({ throttleTimeMs: 0, errorCode: 0, directories: directories ?? [] });
  return directories?.find(({ topics }) => topics.some((one) => one.topicId === topicId))?.id;
}

it('a replica works after a move by the settings that came meanwhile', async () => {
  const bench = new Bench({ directories }).start().create({ replicas: [1] });
  expect(bench.manager.moveToDirectory('orders', 0, '/disk2')).toBe(0);
  await settle();
  bench.world.advance(0);
  bench.partition.updateSettings({ ...defaultTopicSettings, maxMessageBytes: 10 });
  answerAssignment(bench, true);
  await settle();
  expect(bench.partition.store.path).toBe('disk2');
  expect(bench.produce(1)).toMatchObject([{ errorCode: errorCode.messageTooLarge }]);
});

it('a directory keeps the high watermark of a replica that has left, until its copy goes', async () => {
  const bench = new Bench({ directories }).start().create({ replicas: [1] });
  bench.produce(1);
  const { partition, world } = bench;
  const without = async () => {
    await partition.store.writeHighWatermarks([]);
    return readText(world.disk, 'data/replication-offset-checkpoint');
  };
  await partition.store.writeHighWatermarks([partition]);
  expect(await without()).toContain('orders 0 1');
  partition.store.removeCopy(partition);
  expect(await without()).not.toContain('orders');
});

const places = ({ manager }: Bench) => [...manager.partitions].map(({ store }) => store.path);
const [firstId, secondId] = directoryIds;

it('a new replica goes where the controller says, else where the fewest are', async () => {
  const bench = new Bench({ directories }).start().create({ directory: secondId });
  await bench.run();
  expect(bench.assignments).toEqual([]);
  bench.create({ index: 1 }, { index: 2 }, { index: 3 });
  expect(places(bench)).toEqual(['disk2', 'data', 'data', 'disk2']);
  await bench.run(5000);
  expect(bench.assignments[0]?.request.directories.map(({ id }) => id)).toEqual(directoryIds);
  const checkpoint = readText(bench.world.disk, 'disk2/replication-offset-checkpoint');
  expect(checkpoint).toBe(`0\n2\norders 0 0 ${topicId}\norders 3 0 ${topicId}\n`);
});

describe('a log directory that fails', () => {
  const twoPlaces = () =>
    new Bench({ directories }).start().create({ directory: secondId }, { index: 1 });
  const codes = (bench: Bench) => [0, 1].map((index) => bench.fetch({}, { index })[0]?.errorCode);
  const offline = [{ kind: 'log-directory-offline', node: 1, directory: 'disk2' }];

  it('takes its replicas along, answers who waits there, and is reported once', async () => {
    const bench = twoPlaces();
    const waiting = bench.produce(-1);
    breakDirectory(bench, 'disk2');
    bench.produce(1);
    expect(waiting).toMatchObject([{ errorCode: errorCode.notLeaderOrFollower }]);
    bench.tell(bench.change({ leader: 1 })).create({ index: 2, directory: secondId });
    await bench.run(5000);
    expect([codes(bench), places(bench)]).toEqual([
      [errorCode.kafkaStorageError, 0],
      ['data', 'data'],
    ]);
    expect(bench.manager.directories.ids).toEqual({ working: [firstId], failed: [secondId] });
    expect([bench.failedDirectories, bench.world.exitCode]).toEqual([[secondId], null]);
    expect(bench.seen('log-directory-offline')).toEqual(offline);
    bench.tell(bench.change({ replicas: [2, 3], isr: [2, 3], leader: 2 }));
    expect(codes(bench)).toEqual([errorCode.notLeaderOrFollower, 0]);
    await bench.manager.shutdown();
  });

  it('as a replica is made there keeps no other from being made', () => {
    const bench = new Bench({ directories }).start().tell();
    breakDirectory(bench, 'disk2');
    bench.create({ directory: secondId }, { index: 1 });
    expect([places(bench), bench.failedDirectories]).toEqual([['data'], [secondId]]);
  });

  it('as a replica is made there has that replica, as the controller is told', async () => {
    const bench = new Bench({ directories }).start().create({ directory: firstId });
    breakDirectory(bench, 'disk2');
    await bench.create({ index: 1 }).run();
    expect(codes(bench)).toEqual([0, errorCode.kafkaStorageError]);
    expect(bench.assignments.map(({ request }) => request.directories)).toEqual([
      [{ id: secondId, topics: [{ topicId, partitions: [{ partitionIndex: 1 }] }] }],
    ]);
  });

  it.each([
    ['disk', 'disk', null],
    ['disk', 'disk2', 1],
  ])(
    'is told from another by its whole name (%s, where %s fails)',
    async (spare, failing, exitCode) => {
      const bench = new Bench({ directories: ['disk2', spare] }).start().create({}, { index: 1 });
      bench.world.disk.fails = (path) => path === failing;
      await bench.run();
      expect(bench.world.exitCode).toBe(exitCode);
      expect(bench.failedDirectories).toEqual(exitCode === null ? [secondId] : []);
    },
  );

  it('as a lost replica is made there leaves it lost for the controller', async () => {
    const bench = new Bench({ directories }).start().create({ directory: firstId });
    breakDirectory(bench, 'disk2');
    await bench.create({ index: 1, directory: lostDirectory }).run();
    expect([bench.failedDirectories, bench.assignments]).toEqual([[secondId], []]);
  });

  it('ends the process where it is the first, or keeps it from starting', () => {
    const bench = twoPlaces();
    breakDirectory(bench, 'data');
    bench.produce(1, batchOf('x'), 0, { index: 1 });
    expect([bench.world.exitCode, bench.failedDirectories]).toEqual([1, []]);
    expect(() => new Bench({ world: bench.world, directories }).start(false)).toThrow('EIO');
  });

  it.each([
    ['cannot be read', { directories }],
    ['is missing', { directories: ['data'], missingDirectories: ['disk2'] }],
  ])('and %s at the next start has no empty replica made in its place', (_, options) => {
    const bench = twoPlaces();
    breakDirectory(bench, 'disk2');
    const next = new Bench({ world: new ManualHost(bench.world.disk), ...options }).start(false);
    next.create({ directory: secondId }, { index: 1 });
    expect([codes(next), places(next)]).toEqual([[errorCode.kafkaStorageError, 0], ['data']]);
    expect(next.seen('log-directory-offline')).toEqual(offline);
  });

  it.each([
    [secondId, ['disk2'], errorCode.kafkaStorageError],
    [firstId, ['disk2'], errorCode.none],
    [secondId, [], errorCode.none],
    [lostDirectory, ['disk2'], errorCode.none],
  ])('may hold a later copy than the one found (%#)', (directory, missingDirectories, code) => {
    const { world } = new Bench({ directories }).start().create({});
    const next = new Bench({ world, directories: ['data'], missingDirectories }).start(false);
    expect(next.create({ directory }).fetch()).toMatchObject([{ errorCode: code }]);
    expect(world.disk.exists('data/orders-0')).toBe(true);
  });

  it.each([
    [['disk2'], 'partition: 0\nmoves: 1\n$'],
    [[], 'partition: 0\n$'],
  ])(
    'may hold a former copy, over which one made meanwhile counts (%j)',
    (missingDirectories, end) => {
      const bench = new Bench({ missingDirectories }).start();
      bench.create({ replicas: [2, 3], leader: 2 }).tell(bench.change({ replicas: [1, 2, 3] }));
      expect(bench.world.disk.text('data/orders-0/partition.metadata')).toMatch(new RegExp(end));
    },
  );
});

it.each([
  ['the first counts, where neither has moved', topicId, 'data'],
  ['that of the topic of today counts', otherTopicId, 'disk2'],
])('of two replicas of one name %s', async (_, id, place) => {
  const { world } = new Bench().start().create({});
  new Bench({ world, directories: ['disk2'] }).start().create({ topicId: id });
  const next = new Bench({ world, directories }).start(false);
  await next.create({ topicId: id }).run();
  expect(places(next)).toEqual([place]);
  expect(directories.filter((path) => world.disk.exists(`${path}/orders-0`))).toEqual([place]);
});
