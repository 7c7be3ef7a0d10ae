import { describe, expect, it } from 'vitest';
import { decodeCheckpoint, encodeCheckpoint } from '../../../src/kafka/log/checkpoint.ts';
import {
  checkedLine,
  readText,
  withChecksum,
  writeText,
} from '../../../src/kafka/log/durable-file.ts';
import { fingerprint } from '../../../src/kafka/log/fingerprint.ts';
import { isLogFile, sortSegments } from '../../../src/kafka/log/names.ts';
import { joined } from './logs.ts';
import { MemoryDisk } from './memory-disk.ts';

describe('a durable file', () => {
  it.each([
    ['', 'state'],
    ['data', 'data/state'],
  ])('in "%s" is synced before it gets its name, and its name then', async (directory, path) => {
    const disk = new MemoryDisk();
    disk.makeDirectory(directory);
    disk.open(`${path}.tmp`, true).write(0, new Uint8Array(50));
    disk.onSync = async () => expect(readText(disk, path)).toBeNull();
    await writeText(disk, directory, 'state', 'néw');
    expect(readText(disk, path)).toBe('néw');
    expect([disk.synced, disk.openFiles]).toEqual([[`${path}.tmp`, directory], 1]);
  });

  it('gives its line only where the checksum bears it out', () => {
    const text = withChecksum('epoch 7');
    expect(text).toMatch(/^epoch 7\ncrc32c \d+\n$/);
    expect(checkedLine(text)).toBe('epoch 7');
    const others = ['', 'epoch 7', text.replace('7', '8'), text.slice(0, -1), `${text}\n`];
    for (const other of others) expect(checkedLine(other)).toBeNull();
  });
});

it.each([[[]], [[[1, -2], [3]]]])('a checkpoint of %j decodes only as it was written', (rows) => {
  const bytes = encodeCheckpoint(rows);
  expect(decodeCheckpoint(bytes)).toEqual(rows);
  expect(decodeCheckpoint(joined(bytes, Uint8Array.of(48)))).toBeNull();
  for (const [at, byte] of bytes.entries()) {
    expect(decodeCheckpoint(bytes.subarray(0, at))).toBeNull();
    expect(decodeCheckpoint(bytes.with(at, byte ^ 1))).toBeNull();
  }
});

it.each([
  [100, [0, 99], []],
  [8192, [0, 4096, 8191], []],
  [10_000, [0, 4095, 5904, 9999], [4096, 5903]],
])('the fingerprint of %i bytes sees those at %j, not at %j', (length, seen, unseen) => {
  const disk = new MemoryDisk();
  expect(fingerprint(disk, 'file')).toBeNull();
  disk.open('file', true).truncate(length);
  const changes = (at: number): boolean => {
    const before = fingerprint(disk, 'file');
    disk.bytes('file')[at] = 1;
    return fingerprint(disk, 'file')?.checksum !== before?.checksum;
  };
  expect([...seen, ...unseen].filter(changes)).toEqual(seen);
  expect([fingerprint(disk, 'file')?.length, disk.openFiles]).toEqual([length, 1]);
});

describe('the names of files', () => {
  const padded = (names: string) =>
    names.replace(/\d+/g, (digits) => digits.padStart(20, '0')).split(' ');

  it('tell those of a log from others', () => {
    const own = padded(
      '1.log 1.index 1.snapshot 1.start 1.2.log 1.2.index leader-epoch-checkpoint',
    );
    const others = padded(`x1.log 1.log.tmp 1.2.start ${2 ** 53}.log 1.${2 ** 53}.log`);
    expect([...own, ...others, '1.log'].filter(isLogFile)).toEqual(own);
  });

  it('say which segments a compacted one has replaced', () => {
    const names = padded('8.log 6.log 0.log 0.4.log 4.log 0.8.log 2.index 9.log 9.12.log 12.log');
    const told = Object.values(sortSegments(names)).map((segments) =>
      segments.map(({ offset, compactedTo }) => `${offset}-${compactedTo ?? ''}`).join(' '),
    );
    expect(told).toEqual(['0-8 8- 9-12 12-', '0-4 0- 4- 6- 9-']);
  });
});
