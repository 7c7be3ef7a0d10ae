import { describe, expect, it } from 'vitest';
import { DiskError } from '../../../src/host/disk.ts';
import { writeText } from '../../../src/kafka/log/durable-file.ts';
import {
  highWatermarkCheckpoint,
  recoveryPointCheckpoint,
} from '../../../src/kafka/replication/maintenance/checkpoints.ts';
import { Bench, firstSegment, otherTopicId, topicId, topicRemoval } from './bench.ts';
import { ManualHost } from './manual-host.ts';
import type { MemoryDisk } from './memory-disk.ts';

/** The disk of a process that committed one record and shut down. */
async function left(): Promise<MemoryDisk> {
  const bench = new Bench().start().create({ replicas: [1] });
  bench.produce(1);
  await bench.manager.shutdown();
  return bench.world.disk;
}

function start(disk: MemoryDisk, isClean = true, changed: string[] = [], altered: string[] = []) {
  const suspects = { changed: new Set(changed), altered: new Set(altered) };
  const bench = new Bench({ world: new ManualHost(disk), directories: ['data', 'disk2'] });
  return bench.start(isClean, suspects);
}

const warning = (text: string) => expect.stringMatching(`^warn: .*${text}`);
const aside = `orders-0.${topicId}-stray`;

describe('a start', () => {
  it.each([true, false])('that finds all as it was says nothing (clean: %s)', async (isClean) => {
    const disk = await left();
    const { incomplete, partition, world } = start(disk, isClean);
    expect([incomplete, world.logged, partition.highWatermark]).toEqual([[], [], 1]);
    expect(disk.text(`data/${recoveryPointCheckpoint}`)).toBe(`0\n1\norders 0 1 ${topicId}\n`);
  });

  it.each<[string, (disk: MemoryDisk) => unknown, string]>([
    ['is gone', (disk) => disk.remove('data/orders-0'), 'is missing, though 1 offsets'],
    ['is shorter', (disk) => disk.open(firstSegment).truncate(0), 'ends at offset 0, though 1'],
    [
      'cannot be read',
      (disk) => {
        disk.fails = (path) => path === firstSegment;
      },
      `cannot be read .* moved to data/${aside}`,
    ],
  ])('names a replica as incomplete that %s', async (_, harm, said) => {
    const disk = await left();
    harm(disk);
    const { incomplete, world } = start(disk, false);
    expect(incomplete).toEqual(['orders-0']);
    expect(world.logged).toContainEqual(warning(said));
  });

  it('misses nothing of a replica of which nothing was durable', async () => {
    const bench = new Bench().start().create({});
    await bench.manager.shutdown();
    bench.world.disk.remove('data/orders-0');
    expect(start(bench.world.disk).incomplete).toEqual([]);
  });

  it('tries once more to read a replica', async () => {
    const disk = await left();
    let uses = 0;
    disk.fails = (path) => path === firstSegment && ++uses === 1;
    const { incomplete, partition } = start(disk);
    expect([incomplete, partition.log.logEndOffset]).toEqual([[], 1]);
  });

  it('names what has changed since a clean shutdown, and verifies all of it', async () => {
    const disk = await left();
    expect(start(disk, true, ['orders-0', 'gone-0']).incomplete).toEqual(['orders-0', 'gone-0']);
    const next = start(start(disk).damage().world.disk, true, ['orders-0']);
    expect(next.partition.log.logEndOffset).toBe(0);
  });

  it.each([
    ['does not parse', '0\n', []],
    ['has changed', '0\n1\norders 0 1\n', [highWatermarkCheckpoint]],
  ])('takes nothing from a checkpoint that %s', async (_, text, changed) => {
    const disk = await left();
    await writeText(disk, 'data', highWatermarkCheckpoint, text);
    const { partition, world } = start(disk, true, changed);
    expect(partition.highWatermark).toBe(0);
    expect(world.logged).toContainEqual(warning(`data/${highWatermarkCheckpoint} is damaged`));
  });

  it.each([
    ['keeps an altered replica where it leads', 1, 1],
    ['keeps an altered replica while nobody leads', -1, 1],
    ['sets an altered replica aside where another leads', 2, 0],
  ])('%s', async (_, leader, end) => {
    const bench = start(await left(), true, ['orders-0'], ['orders-0']).create({ leader });
    expect(bench.partition.log.logEndOffset).toBe(end);
    expect(bench.world.disk.exists(`data/${aside}`)).toBe(end === 0);
    bench.tell(bench.change({ leader: 3 }));
    expect(bench.partition.log.logEndOffset).toBe(leader === 1 ? 1 : 0);
  });

  it.each([
    ['is of a topic that is not there any more', { topicId: otherTopicId }],
    ['has the topic id of other-0', { topic: 'other' }],
    ['is assigned to other brokers', { replicas: [2], leader: 2 }],
  ])('sets a replica aside, and forgets its offsets, that %s', async (reason, spec) => {
    const bench = start(await left()).create(spec);
    await bench.run();
    expect(bench.world.logged).toEqual([
      warning(`data/orders-0 ${reason}.*moved to data/${aside}`),
    ]);
    for (const name of [highWatermarkCheckpoint, recoveryPointCheckpoint]) {
      expect(bench.world.disk.text(`data/${name}`)).not.toContain('orders 0 1');
    }
  });

  it.each([
    [true, ['orders-0']],
    [false, []],
  ])(
    'doubts a log that was not closed only behind a clean shutdown (%s)',
    (isClean, incomplete) => {
      const bench = new Bench().start().create({});
      bench.produce(1);
      expect(start(bench.world.disk, isClean).incomplete).toEqual(incomplete);
    },
  );

  it('has a replica that lacks its first segment fetched anew', async () => {
    const bench = new Bench({ topic: { segmentBytes: 100 } }).start().create({ replicas: [1] });
    for (let i = 0; i < 2; i++) bench.produce(1);
    await bench.manager.shutdown();
    const { disk } = bench.world;
    for (const name of disk.list('data/orders-0'))
      if (name.startsWith('0'.repeat(20))) disk.remove(`data/orders-0/${name}`);
    const next = start(disk, false);
    expect(next.incomplete).toEqual(['orders-0']);
    expect(next.world.logged).toContainEqual(warning('starts at offset 1 instead of 0'));
    expect(next.create({ leader: 2 }).partition.log.logEndOffset).toBe(0);
    expect(disk.exists(`data/${aside}`)).toBe(true);
  });

  it.each([0, 1])(
    'fails where try %i meets another error than an unreadable sector',
    async (at) => {
      const disk = await left();
      const codes = [...Array(at).fill('EIO'), 'ENOSPC'];
      disk.fails = (path) => {
        if (path === firstSegment && codes.length > 0)
          throw new DiskError(codes.shift(), path, 'open');
        return false;
      };
      expect(() => start(disk)).toThrow('ENOSPC');
      expect(disk.exists(firstSegment)).toBe(true);
    },
  );

  it('takes no bug for a failure of a directory', async () => {
    const disk = await left();
    disk.throws(new Error('bug'), 'disk2');
    expect(() => start(disk)).toThrow('bug');
  });

  it('serves a replica of which a copy lies there under another name', async () => {
    const disk = await left();
    disk.makeDirectory('data/saved-0');
    await writeText(
      disk,
      'data/saved-0',
      'partition.metadata',
      disk.text('data/orders-0/partition.metadata')!,
    );
    expect(start(disk).create({}).fetch()).toMatchObject([{ topic: 'orders', highWatermark: 1 }]);
  });
});

describe('what is not ours', () => {
  it('is left alone by a start, which names what may be', async () => {
    const disk = await left();
    for (const name of ['backup-2024', 'lost+found', aside]) disk.makeDirectory(`data/${name}`);
    const before = disk.list('data');
    const { world } = start(disk).create({});
    expect(world.logged).toEqual([
      warning('backup-2024 is left alone'),
      warning('stray was moved aside'),
    ]);
    expect(disk.list('data')).toEqual(before);
  });

  it('stays where its replica is removed', async () => {
    const disk = await left();
    const bench = start(disk).create({});
    for (const name of ['notes', 'notes.tmp', 'partition.metadata.tmp', 'x.aside'])
      disk.open(`data/orders-0/${name}`, true);
    bench.tell({ type: 'remove-topic', body: { topicId } });
    expect(disk.list(`data/orders-0.${topicId}-delete`)).toEqual(['notes', 'notes.tmp']);
    expect(bench.world.logged).toEqual([warning('notes is not ours'), warning('tmp is not ours')]);
  });

  it('keeps a replica from being made in its place, which an empty directory does not', () => {
    const bench = new Bench().start();
    const { disk } = bench.world;
    disk.makeDirectory('data/orders-0');
    expect(bench.create({}).world.disk.list('data')).toEqual(['orders-0']);
    disk.makeDirectory('data/orders-1/photos');
    bench.create({ index: 1 });
    expect([bench.world.exitCode, disk.list('data/orders-1')]).toEqual([1, ['photos']]);
  });

  it('keeps a replica from being made also where it is a file', () => {
    const bench = new Bench().start();
    const { disk, logged } = bench.world;
    disk.open('data/orders-0', true);
    bench.create({}, { index: 1 });
    expect([bench.world.exitCode, disk.list('data')]).toEqual([1, ['orders-0']]);
    expect(logged).toEqual([expect.stringContaining('data/orders-0 (move away what is there)')]);
  });
});

it('the metadata log gets no replica, even where a topic has its name', () => {
  expect(new Bench().start().create({ topic: '__cluster_metadata' }).manager.partitions.size).toBe(
    0,
  );
});

describe('the directory of a replica', () => {
  const inOrder = ['data/orders-0/partition.metadata', 'data/orders-0', 'data'];

  it('is made durable from the inside out, when it is made and when it is found', async () => {
    const bench = new Bench().start().create({});
    const { disk } = bench.world;
    await bench.run();
    expect(disk.synced).toEqual(inOrder);
    await bench.manager.shutdown();
    disk.synced.length = 0;
    await start(disk).run();
    expect(disk.synced).toEqual(inOrder);
  });

  it.each([
    ['ends the process', [], 1],
    ['is no loss where it was removed meanwhile', [topicRemoval], null],
  ])('that cannot be made durable %s', async (_, news, exitCode) => {
    const bench = new Bench()
      .start()
      .create({})
      .tell(...news);
    bench.world.disk.fails = (path) => path === 'data/orders-0';
    await bench.run();
    expect(bench.world.exitCode).toBe(exitCode);
  });
});
