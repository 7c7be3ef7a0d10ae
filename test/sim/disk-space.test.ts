import { describe, expect, it } from 'vitest';
import { DisksUnderFault } from '../../src/harness/faults/controls/disks.ts';
import type { Disk } from '../../src/host/disk.ts';
import { boot, elapse, plainWorld } from './support.ts';

const block = 4096;
const append = (disk: Disk, path: string, bytes: number): void => {
  const file = disk.open(path, true);
  file.write(file.size(), new Uint8Array(bytes));
};

/** `old` has three blocks, `log` has ten bytes, and `index` has ten bytes and a long hole. */
async function filledDisk(seed = '1', reuse = 'all') {
  const world = plainWorld({ seed });
  const { host, machine } = await boot(world, 'a');
  append(host.disk, 'old', 2 * block + 1);
  append(host.disk, 'log', 10);
  append(host.disk, 'index', 10);
  host.disk.open('index').truncate(1_000 * block);
  await elapse(world, 60_000_000);
  const faults = new DisksUnderFault();
  machine.disk.faults.reuse = reuse;
  faults.fill(machine.disk);
  return { world, machine, faults, disk: host.disk };
}

/** Uses up the free blocks, and returns their number. */
function takeAll(disk: Disk): number {
  for (let blocks = 0; blocks < 100; blocks++) {
    try {
      append(disk, 'new', block);
    } catch (error) {
      expect(error).toMatchObject({ code: 'ENOSPC' });
      return blocks;
    }
  }
  return Infinity;
}

describe('a full disk of a simulated process', () => {
  it.each<[string, number, (disk: Disk) => void]>([
    ['an overwrite', 0, (disk) => disk.open('old').write(0, new Uint8Array(block))],
    ['a removal', 3, (disk) => disk.remove('old')],
    ['a truncation', 2, (disk) => disk.open('old').truncate(block)],
    ['a truncation within a block', 0, (disk) => disk.open('log').truncate(1)],
    ['a rename over a file', 3, (disk) => disk.rename('log', 'old')],
    ['a rename to a new name', 0, (disk) => disk.rename('old', 'other')],
    ['cutting off a hole', 0, (disk) => disk.open('index').truncate(10)],
    ['the removal of a sparse file', 1, (disk) => disk.remove('index')],
  ])('after %s has %i free blocks', async (_, blocks, act) => {
    const { disk } = await filledDisk();
    act(disk);
    expect(takeAll(disk)).toBe(blocks);
  });

  it.each([
    ['all', true, 2],
    ['others', false, 3],
    ['none', false, 0],
  ])('gives the blocks of an emptied file to %s', async (reuse, isRewritten, left) => {
    const { disk } = await filledDisk('1', reuse);
    disk.open('old').truncate(0);
    const rewrite = expect(() => append(disk, 'old', 1));
    (isRewritten ? rewrite.not : rewrite).toThrow('ENOSPC');
    expect(takeAll(disk)).toBe(left);
  });

  it('rejects a short append, until a block is free', async () => {
    const { disk } = await filledDisk();
    expect(() => append(disk, 'log', 1)).toThrow('ENOSPC');
    disk.remove('index');
    append(disk, 'log', 1);
    append(disk, 'log', 2 * block - 20);
    append(disk, 'log', 9);
    expect(() => append(disk, 'log', 1)).toThrow('ENOSPC');
  });

  it('lets a file get a hole, and rejects a write into it', async () => {
    const { disk } = await filledDisk();
    const file = disk.open('log');
    file.truncate(100 * block);
    expect(() => file.write(block, new Uint8Array(1))).toThrow('ENOSPC');
  });

  it('loses its free space to a second fault, and is full until the last fault ends', async () => {
    const { disk, faults, machine } = await filledDisk();
    disk.remove('old');
    faults.fill(machine.disk);
    faults.endFill(machine.disk);
    disk.remove('log');
    expect(takeAll(disk)).toBe(1);
    faults.endFill(machine.disk);
    expect(takeAll(disk)).toBe(Infinity);
  });

  it('keeps freed space over a power loss, unless the removed file comes back', async () => {
    const outcomes = new Set<string>();
    for (let seed = 0; seed < 10; seed++) {
      const { world, machine, disk } = await filledDisk(`${seed}`);
      disk.remove('old');
      machine.powerLoss();
      const { host } = await boot(world, 'a');
      outcomes.add(`${host.disk.exists('old')} ${takeAll(host.disk)}`);
    }
    expect(outcomes).toEqual(new Set(['true 0', 'false 3']));
  });
});
