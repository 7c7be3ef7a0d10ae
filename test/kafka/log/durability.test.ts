import { describe, expect, it } from 'vitest';
import { Durability } from '../../../src/kafka/log/durability.ts';
import { epochCheckpointName, offsetFileName } from '../../../src/kafka/log/names.ts';
import { directory, filesOf, settled, shortened } from './logs.ts';
import { MemoryDisk } from './memory-disk.ts';

const bytes = Uint8Array.of(1, 1);

/** A directory in which these empty files are durable. */
async function holding(...names: string[]) {
  const disk = new MemoryDisk();
  disk.makeDirectory(directory);
  const durability = new Durability(disk, directory);
  for (const name of names) durability.mark(name);
  await durability.sync([]);
  disk.synced.length = 0;
  /** Syncs, and acts while the first file is on its way. */
  const sync = (meanwhile = (): unknown => null) => {
    const synced = durability.sync([]);
    meanwhile();
    return synced;
  };
  return { disk, durability, sync };
}

describe('the small files of a log', () => {
  it('are written behind its epochs; an index that comes meanwhile waits', async () => {
    const { disk, durability, sync } = await holding();
    for (const name of ['0.index', epochCheckpointName]) durability.put(name, bytes);
    await sync(() => ['4.index', '4.snapshot'].map((name) => durability.put(name, bytes)));
    await sync();
    expect(disk.synced.map(shortened).join(' ')).toBe(
      `${epochCheckpointName}.tmp 0.index.tmp 4.snapshot.tmp ${directory} 4.index.tmp ${directory}`,
    );
  });

  it.each(['remove', 'removeLater'] as const)(
    'leave no temporary file after %s meanwhile',
    async (how) => {
      const { disk, durability, sync } = await holding();
      durability.put('0.index', bytes);
      await sync(() => durability[how]('0.index'));
      expect(filesOf(disk)).toBe('');
    },
  );

  it('get the newest bytes, and only those, where they change while they are written', async () => {
    const { disk, durability, sync } = await holding();
    durability.put('a', bytes);
    await sync(() => durability.put('a', Uint8Array.of(2)));
    expect([[...disk.bytes(`${directory}/a`)], durability.pending('a')]).toEqual([[2], null]);
  });
});

describe('a file that is to go later', () => {
  it.each<[string, (durability: Durability) => unknown, string]>([
    ['goes with the sync', () => {}, 'b'],
    ['stays where it is written again', (durability) => durability.put('a', bytes), 'a b'],
    ['stays where it is marked again', (durability) => durability.mark('a'), 'a b'],
    ['stays where another gets its name', (durability) => durability.rename('b', 'a'), 'a'],
    ['stays where all is stopped', (durability) => durability.stop(), 'a b'],
    ['waits where the sync began before', (durability) => durability.removeLater('b'), 'b'],
  ])('%s', async (_, act, left) => {
    const { disk, durability, sync } = await holding('a', 'b');
    durability.removeLater('a');
    await sync(() => act(durability));
    expect(filesOf(disk)).toBe(left);
  });

  it('goes at once where it is a segment from a given offset on', async () => {
    const segments = [3, 4, 5].map((offset) => offsetFileName(offset, 'log'));
    const names = [...segments, offsetFileName(5, 'start'), 'other'];
    const { disk, durability } = await holding(...names);
    for (const name of names) durability.removeLater(name);
    durability.removeLeavingFrom(4);
    expect(filesOf(disk)).toBe('3.log 5.start other');
  });
});

describe('the entries of a directory', () => {
  it.each<[string, (durability: Durability) => unknown, string]>([
    ['mark', (durability) => durability.mark('b'), 'a b'],
    ['rename', (durability) => durability.rename('a', 'b'), 'b'],
    ['removal', (durability) => durability.remove('a'), ''],
  ])('are synced for a %s, and again where it came during a sync', async (_, act, left) => {
    const { disk, durability, sync } = await holding('a');
    durability.entriesChanged();
    await sync(() => act(durability));
    await sync();
    await sync();
    expect(disk.synced).toEqual([directory, directory]);
    expect(filesOf(disk.powerLoss(() => 0))).toBe(left);
  });

  it('are synced no further up once all is stopped', async () => {
    const disk = new MemoryDisk();
    const durability = new Durability(disk, directory);
    durability.entriesChanged();
    const synced = durability.sync([]);
    durability.stop();
    await synced;
    expect(disk.synced).toEqual([directory]);
  });
});

it('one flush runs at a time, and one more serves all who ask meanwhile', async () => {
  const { durability } = await holding();
  const ends: (() => void)[] = [];
  const ask = () => durability.flush(() => new Promise((resolve) => ends.push(resolve)));
  const begun: number[] = [];
  for (const step of [ask, ask, ask, () => ends[0]!(), ask, () => ends[1]!(), () => ends[2]!()]) {
    step();
    await settled();
    begun.push(ends.length);
  }
  expect(begun).toEqual([1, 1, 1, 2, 2, 3, 3]);
  void ask();
  expect(ends).toHaveLength(4);
});
