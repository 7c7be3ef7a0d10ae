import { describe, expect, it } from 'vitest';
import { DiskError } from '../../../src/host/disk.ts';
import { EpochCache } from '../../../src/kafka/log/epoch-cache.ts';
import { RecentBatches } from '../../../src/kafka/log/recent-batches.ts';
import { Segment } from '../../../src/kafka/log/segment.ts';
import { directory, fileOf, ofTimes, startMs } from './logs.ts';
import { MemoryDisk } from './memory-disk.ts';

const opened = (disk: MemoryDisk) => Segment.open(disk, directory, 10, 136, startMs);
const batches = [30, 50, 20, 70, 40].map((time, at) => ofTimes([time], { baseOffset: 10 + at }));

/** Offsets 10 to 14, 68 bytes each; the index has 12 and 14. */
function five() {
  const disk = new MemoryDisk();
  disk.makeDirectory(directory);
  const segment = opened(disk);
  for (const bytes of batches) segment.append(bytes, startMs);
  return { disk, segment };
}

const factsOf = ({ size, endOffset, firstTimestamp, maxTimestamp, index }: Segment) =>
  `${size} bytes to ${endOffset}, times ${firstTimestamp} ${maxTimestamp}, ${index.length} indexed`;
const none = '0 bytes to 10, times -1 -1, 0 indexed';
const all = '340 bytes to 15, times 30 70, 2 indexed';

describe('a segment', () => {
  it.each([
    [10, none],
    [11, '68 bytes to 11, times 30 30, 0 indexed'],
    [12, '136 bytes to 12, times 30 50, 0 indexed'],
    [13, '204 bytes to 13, times 30 50, 1 indexed'],
    [14, '272 bytes to 14, times 30 70, 1 indexed'],
    [15, all],
  ])('that is cut at %i has %s', (offset, facts) => {
    const { segment } = five();
    segment.truncateTo(offset);
    expect([factsOf(segment), segment.fileSize]).toEqual([facts, (offset - 10) * 68]);
  });

  it('takes over an index file that ends at or behind its base, and can forget it', () => {
    const { disk, segment } = five();
    const again = opened(disk);
    const restore = (endOffset: number) => {
      const summary = { size: 340, endOffset, firstTimestamp: 30, maxTimestamp: 70 };
      return [again.restore(segment.index.encode(summary)), factsOf(again)];
    };
    expect(restore(9)).toEqual([false, none]);
    expect(restore(10)[0]).toBe(true);
    expect(restore(15)).toEqual([true, all]);
    again.forget();
    expect(factsOf(again)).toBe(none);
  });

  it.each<[string, (disk: MemoryDisk) => unknown, number]>([
    ['is gone', (disk) => disk.open(fileOf(10)).truncate(272), 1],
    ['is too long for the file', (disk) => disk.bytes(fileOf(10)).fill(9, 282, 283), 1],
    ['ends behind the bound', (disk) => disk.bytes(fileOf(10)).fill(9, 298, 299), 1],
    ['says a lower offset', (disk) => disk.bytes(fileOf(10)).fill(9, 279, 280), 1000],
    ['says a higher offset', (disk) => disk.bytes(fileOf(10)).fill(15, 279, 280), 1000],
    ['has another magic', (disk) => disk.bytes(fileOf(10)).fill(9, 288, 289), 1000],
  ])('tells a reader of damage where its last batch %s', (_, spoil, maxBytes) => {
    const { disk, segment } = five();
    spoil(disk);
    expect(() => segment.read(14, maxBytes, 15, new EpochCache())).toThrow('is damaged at 272');
  });
});

describe('a scan', () => {
  it.each([
    [136, 3, 340],
    [100, 5, 4 * 100 + 68],
    [10, 15, 5 * (10 + 61 + 68)],
  ])('in chunks of %i visits each batch once, by %i reads of %i bytes', (chunk, reads, bytes) => {
    const { disk, segment } = five();
    const places: number[] = [];
    expect(segment.scan(0, (_bytes, _position, at) => places.push(at) > 0, chunk)).toBe(340);
    expect([places, disk.reads, disk.bytesRead]).toEqual([[0, 68, 136, 204, 272], reads, bytes]);
  });

  it.each<[string, (disk: MemoryDisk) => unknown, number]>([
    ['a wrong magic', (disk) => disk.bytes(fileOf(10)).fill(9, 152, 153), 1],
    ['a length beyond the end', (disk) => disk.bytes(fileOf(10)).fill(9, 146, 147), 3],
    ['half a batch', (disk) => disk.open(fileOf(10)).truncate(200), 3],
    ['half a header', (disk) => disk.open(fileOf(10)).truncate(166), 3],
  ])('stops in front of %s', (_, spoil, reads) => {
    const { disk, segment } = five();
    spoil(disk);
    expect([segment.scan(0, () => true), disk.reads]).toEqual([136, reads]);
  });
});

describe('the syncs of a segment', () => {
  /** Two are under way, with an append between them. */
  function syncing() {
    const { disk, segment } = five();
    const begin = () => {
      let end = (_error?: Error): void => {};
      disk.onSync = () =>
        new Promise((resolve, reject) => {
          end = (error) => (error === undefined ? resolve() : reject(error));
        });
      const synced = segment.sync();
      return (error?: Error) => {
        end(error);
        return synced;
      };
    };
    const endFirst = begin();
    segment.append(ofTimes([0], { baseOffset: 15 }), startMs);
    return { disk, segment, endFirst, endSecond: begin() };
  }

  it('cover what was written before they began, in whichever order they end', async () => {
    const one = syncing();
    await one.endFirst();
    const other = syncing();
    await other.endSecond();
    await other.endFirst();
    expect([one.segment.isDirty, other.segment.isDirty]).toEqual([true, false]);
  });

  it('keep the file of a retired one open until the last ends, and may fail then', async () => {
    const { disk, segment, endFirst, endSecond } = syncing();
    segment.retire();
    await endFirst();
    expect(disk.openFiles).toBe(1);
    await endSecond(new DiskError('EIO', fileOf(10), 'sync'));
    expect(disk.openFiles).toBe(0);
  });

  it('are due again when it gives back what was preallocated, and only then', async () => {
    const { segment } = five();
    const isDirtyAfterTrim = async () => {
      await segment.sync();
      segment.trim();
      return segment.isDirty;
    };
    expect(await isDirtyAfterTrim()).toBe(false);
    segment.preallocate(1000);
    expect([await isDirtyAfterTrim(), await isDirtyAfterTrim()]).toEqual([true, false]);
  });
});

it('the recent batches lead to the next one from a gap, and forget what is cut', () => {
  const recent = new RecentBatches();
  for (const base of [10, 20, 30]) recent.add(base, base + 4, base * 10);
  const found = (end: number) => [9, 10, 14, 15, 24, 25, 35].map((at) => recent.find(at, end));
  expect(found(400)).toEqual([-1, 100, 100, 200, 200, 300, 400]);
  recent.truncate(200);
  recent.add(15, 24, 200);
  expect(found(250)).toEqual([-1, 100, 100, 200, 200, 250, 250]);
  recent.truncate(100);
  expect(found(100)).toEqual(Array(7).fill(-1));
});
