import { describe, expect, it } from 'vitest';
import { findDamage } from '../../../src/kafka/log/damage.ts';
import { batchOf, fileOf, openLog } from './logs.ts';
import { MemoryDisk } from './memory-disk.ts';

/** Two segments of two batches, of 77 bytes and two records each. */
function four() {
  const disk = new MemoryDisk();
  const log = openLog(disk, { settings: { segmentBytes: 160 } });
  for (const epoch of [1, 1, 2, 3]) log.append(batchOf(['a', 'b']), epoch);
  return { disk, log };
}

it.each([
  ['before', 0, true],
  ['after', 77, false],
])('truncates with a damaged header %s the new end', (_, at, fails) => {
  const { disk, log } = four();
  disk.bytes(fileOf(4))[at + 16] = 9;
  if (fails) expect(() => log.truncateTo(6)).toThrow('cannot truncate damaged segment');
  else log.truncateTo(6);
  expect(log.hasFailed).toBe(fails);
});

it('does not take a damaged header far from the end for the requested offset', () => {
  const disk = new MemoryDisk();
  const log = openLog(disk);
  for (let i = 0; i < 100; i++) log.append(batchOf(['a', 'b']), 1);
  disk.bytes(fileOf(0))[77 + 16] = 9;
  expect(() => log.maxTimestampOffset(10)).toThrow('is damaged at 77');
  expect(() => log.truncateTo(10)).toThrow('cannot truncate damaged segment');
});

it('does not rebuild producer state from a damaged batch below the recovery point', async () => {
  const { disk, log } = four();
  await log.flush();
  disk.remove(fileOf(4).replace(/log$/, 'snapshot'));
  // The producer id of the second batch.
  disk.bytes(fileOf(0)).fill(0, 77 + 43, 77 + 51);
  const [observations, findings] = [[], []];
  openLog(disk, { recoveryPoint: 8, observations, report: (one) => findings.push(one) });
  expect(observations[0]).toMatchObject({ end: 2, knowledge: { producers: [] } });
  expect(findings.join()).toContain('the rest is kept');
});

const goOn = async () => true;

describe('a search for damage', () => {
  it.each([
    ['it says offset 9', 7],
    ['it says epoch 9, not 3', 15],
    ['header', 16],
    ['checksum', 76],
  ])('names the file, the byte and the offset: %s', async (problem, at) => {
    const { disk, log } = four();
    disk.bytes(fileOf(4))[77 + at] = 9;
    const expected = `${fileOf(4)} is damaged at byte 77, offset 6 (${problem})`;
    expect(await findDamage(log, goOn)).toBe(expected);
  });

  it('holds batches to their epochs from the log’s start on', async () => {
    const { disk, log } = four();
    log.advanceLogStart(2);
    expect(await findDamage(log, goOn)).toBeNull();
    disk.bytes(fileOf(0))[77 + 15] = 9;
    expect(await findDamage(log, goOn)).toMatch('it says epoch 9, not 1');
  });

  it.each([
    [true, [1_200_144, 600_072]],
    [false, [1_200_144]],
  ])('pauses behind each mebibyte, and goes on if told %s', async (answer, expected) => {
    const log = openLog(new MemoryDisk());
    for (const value of 'abc') log.append(batchOf([value.repeat(600_000)]), 0);
    const pieces: number[] = [];
    expect(await findDamage(log, async (bytes) => pieces.push(bytes) > 0 && answer)).toBeNull();
    expect(pieces).toEqual(expected);
  });

  it('passes over segments that went meanwhile', async () => {
    const { log } = four();
    const pause = async () => {
      log.abandon();
      return true;
    };
    expect(await findDamage(log, pause)).toBeNull();
  });

  it('tries ten times where the device fails, and hands on other errors', async () => {
    const { disk, log } = four();
    disk.reads = 0;
    disk.failing = { kind: 'read', code: 'EIO' };
    expect(await findDamage(log, goOn)).toBe(`${fileOf(0)} has sectors that cannot be read`);
    expect(disk.reads).toBe(10);
    disk.failing = { kind: 'read', code: 'EBADF' };
    await expect(findDamage(log, goOn)).rejects.toThrow('EBADF');
  });
});
