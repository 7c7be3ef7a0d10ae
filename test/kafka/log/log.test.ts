import { describe, expect, it } from 'vitest';
import * as batch from '../../../src/kafka/records/batch.ts';
import { buildBatch } from '../../../src/kafka/records/builder.ts';
import { forEachBatch } from '../../../src/kafka/records/reader.ts';
import {
  batchOf,
  codeOf,
  contents,
  fileOf,
  filesOf,
  joined,
  openLog,
  replicated,
  startMs,
} from './logs.ts';
import { MemoryDisk } from './memory-disk.ts';

/** All of one size. */
function ofHundredBatches() {
  const batches = Array.from({ length: 100 }, (_, offset) => replicated(offset, 1, ['a']));
  const disk = new MemoryDisk();
  const log = openLog(disk);
  log.appendAsFollower(joined(...batches));
  return { batches, disk, log, size: batches[0]!.length };
}

describe('a leader appends', () => {
  it('gives consecutive offsets and its epoch, and leaves the checksum as it was', () => {
    const log = openLog(new MemoryDisk());
    const first = batchOf(['a', 'b']);
    const crc = batch.crc(first);
    expect(log.append(first, 3)).toMatchObject({ baseOffset: 0, lastOffset: 1 });
    expect(log.append(batchOf(['c']), 4)).toMatchObject({ baseOffset: 2, lastOffset: 2 });
    expect(contents(log)).toEqual(['0:3:a', '1:3:b', '2:4:c']);
    expect(log.logEndOffset).toBe(3);
    expect(batch.crc(first)).toBe(crc);
    expect(batch.verifyBatch(log.read(0, 1, 3))).toBeNull();
  });

  it('takes several batches of plain producers at once', () => {
    const log = openLog(new MemoryDisk());
    const result = log.append(joined(batchOf(['a']), batchOf(['b', 'c'])), 0);
    expect(result).toMatchObject({ baseOffset: 0, lastOffset: 2 });
    expect(contents(log)).toEqual(['0:0:a', '1:0:b', '2:0:c']);
  });

  it('stamps its own time where the topic says so, and answers with it', () => {
    const log = openLog(new MemoryDisk(), { settings: { messageTimestampType: 'LogAppendTime' } });
    expect(log.append(batchOf(['a']), 0).appendTimeMs).toBe(startMs);
    const bytes = log.read(0, 1, 1);
    expect(batch.timestampType(bytes)).toBe('LogAppendTime');
    expect(batch.maxTimestamp(bytes)).toBe(startMs);
    expect(batch.verifyBatch(bytes)).toBeNull();
  });

  it.each<[string, () => Uint8Array, number]>([
    ['a flipped bit', () => flipped(batchOf(['a'])), 2],
    ['a cut batch', () => batchOf(['a']).subarray(0, 65), 2],
    ['an old magic', () => withByte(batchOf(['a']), 16, 1), 87],
    ['no batch at all', () => new Uint8Array(0), 87],
    ['a batch that is too large', () => batchOf(['x'.repeat(600)]), 10],
    ['a control batch', () => batchOf(['a'], { control: true }), 87],
    ['a base offset that is not 0', () => batchOf(['a'], { baseOffset: 7 }), 87],
    ['more offsets than records', () => withCount(batchOf(['a', 'b']), 1), 87],
    ['an idempotent batch without sequence', () => batchOf(['a'], { producerId: 1 }), 87],
    ['a record two hours ahead', () => at(startMs + 7_200_000), 32],
    ['an unknown codec', () => withAttributes(batchOf(['a']), 7), -1],
  ])('refuses %s and stays as it was', (_what, make, code) => {
    const log = openLog(new MemoryDisk(), { settings: { maxMessageBytes: 500 } });
    log.append(batchOf(['first']), 0);
    expect(codeOf(() => log.append(make(), 0))).toBe(code);
    expect(contents(log)).toEqual(['0:0:first']);
    log.append(batchOf(['second']), 0);
    expect(contents(log)).toEqual(['0:0:first', '1:0:second']);
  });

  it('lets the metadata log write control batches', () => {
    const replica = {
      node: 1,
      topicId: 'AAAAAAAAAAAAAAAAAAAAAA',
      partition: '__cluster_metadata-0',
    };
    const log = openLog(new MemoryDisk(), { replica });
    log.append(batchOf(['leader'], { control: true }), 5);
    expect(log.latestEpoch).toBe(5);
  });

  it('tells its observer of every batch', () => {
    const observations: never[] = [];
    const log = openLog(new MemoryDisk(), { observations });
    const bytes = batchOf(['a', 'b']);
    log.append(bytes, 2);
    const name = { node: 1, topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 'orders-0' };
    const crc = batch.crc(bytes);
    expect(observations).toMatchObject([
      { kind: 'log-opened', ...name, start: 0, end: 0, clean: false },
      { kind: 'settings-used', ...name, by: 'log' },
      { kind: 'batch-appended', ...name, baseOffset: 0, lastOffset: 1, leaderEpoch: 2, crc },
    ]);
  });
});

describe('a segment that is old enough', () => {
  it('is closed, and up to segment.jitter.ms earlier, by chance', () => {
    const rollsAfter = (generated: number): number => {
      const settings = { segmentMs: 1000, segmentJitterMs: 300 };
      const generate = (below: number): number => Math.min(generated, below - 1);
      const disk = new MemoryDisk();
      const log = openLog(disk, { settings, generate });
      const at = (ms: number): Uint8Array =>
        buildBatch({ records: [{ timestamp: startMs + ms, key: null, value: null, headers: [] }] });
      // The first segment is there before anything is generated.
      log.append(at(0), 0);
      log.append(at(1001), 0);
      for (let ms = 1002; ; ms += 100) {
        log.append(at(ms), 0);
        const segments = disk.list('data/orders-0').filter((name) => name.endsWith('.log'));
        if (segments.length === 3) return ms - 1001;
      }
    };
    expect(rollsAfter(0)).toBe(1001);
    expect(rollsAfter(299)).toBe(801);
  });

  it.each([
    [0, []],
    [300, [300]],
    [5000, [1000]],
  ])(
    'generates for a jitter of %i below %j: never more than its age',
    (segmentJitterMs, expected) => {
      const bounds: number[] = [];
      const settings = { segmentMs: 1000, segmentJitterMs };
      const log = openLog(new MemoryDisk(), { settings, generate: (below) => bounds.push(below) });
      log.truncateFullyAndStartAt(5);
      expect(bounds).toEqual(expected);
    },
  );

  it('is rolled without jitter if the log has no random generator', () => {
    const log = openLog(new MemoryDisk(), { settings: { segmentMs: 1000, segmentJitterMs: 300 } });
    for (const ms of [0, 1001, 2001, 2002]) log.append(at(ms), 0);
    expect(log.segments.map(({ baseOffset }) => baseOffset)).toEqual([0, 1, 3]);
  });
});

describe('a follower appends', () => {
  it('takes whole batches as they are and leaves a partial one', () => {
    const log = openLog(new MemoryDisk());
    const bytes = joined(replicated(0, 1, ['a', 'b']), replicated(2, 2, ['c']));
    const cut = joined(bytes, replicated(3, 2, ['d']).subarray(0, 68));
    expect(log.appendAsFollower(cut)).toMatchObject({ baseOffset: 0, lastOffset: 2 });
    expect(contents(log)).toEqual(['0:1:a', '1:1:b', '2:2:c']);
    expect(log.epochAt(1)).toBe(1);
    expect(log.latestEpoch).toBe(2);
  });

  it('takes nothing that leaves a gap: not even compaction makes one', () => {
    const log = openLog(new MemoryDisk(), { settings: { cleanupPolicy: 'compact' } });
    const gap = joined(replicated(0, 1, ['a']), replicated(5, 1, ['f']));
    expect(codeOf(() => log.appendAsFollower(gap))).toBe(2);
    expect(log.logEndOffset).toBe(0);
  });

  it('hands out nothing in place of what was asked for, which the disk has written over', () => {
    const disk = new MemoryDisk();
    const log = openLog(disk);
    log.appendAsFollower(joined(replicated(0, 1, ['a']), replicated(1, 1, ['b'])));
    disk.open(`${log.directory}/00000000000000000000.log`).write(0, replicated(7, 1, ['h']));
    expect(codeOf(() => log.read(0, 1000, 2))).toBe(2);
  });

  it('takes no flipped bit of a header for its end', () => {
    const { batches, disk, log, size } = ofHundredBatches();
    const file = disk.open(`${log.directory}/00000000000000000000.log`);
    for (let bit = 0; bit < 27 * 8; bit++) {
      file.write(
        size,
        batches[1]!.map((byte, at) => (at === bit >> 3 ? byte ^ (1 << (bit & 7)) : byte)),
      );
      for (const from of [1, 2]) {
        const read = () => expect(log.read(from, 2 * size, 100).length).toBeGreaterThan(0);
        expect([null, 2], `bit ${bit}`).toContain(codeOf(read));
      }
    }
  });

  it('tells at which byte of which file it has met damage', () => {
    const { disk, log, size } = ofHundredBatches();
    const path = `${log.directory}/00000000000000000000.log`;
    const magicAt = 16;
    disk.open(path).write(2 * size + magicAt, Uint8Array.of(9));
    expect(() => log.read(1, 3 * size, 100)).toThrow(`${path} is damaged at ${2 * size}`);
  });

  it('refuses batches below its end and damaged ones, as a whole', () => {
    const log = openLog(new MemoryDisk());
    log.appendAsFollower(replicated(0, 1, ['a', 'b']));
    expect(codeOf(() => log.appendAsFollower(replicated(1, 1, ['x'])))).toBe(-1);
    const damaged = joined(replicated(2, 1, ['c']), flipped(replicated(3, 1, ['d'])));
    expect(codeOf(() => log.appendAsFollower(damaged))).toBe(2);
    expect(log.logEndOffset).toBe(2);
  });

  it('stops in front of an epoch that the leader asked cannot have', () => {
    const log = openLog(new MemoryDisk());
    const bytes = joined(replicated(0, 1, ['a']), replicated(1, 3, ['b']));
    expect(log.appendAsFollower(bytes, 2).lastOffset).toBe(0);
    expect(log.logEndOffset).toBe(1);
  });

  it('may start inside a batch when it is empty', () => {
    const log = openLog(new MemoryDisk());
    log.truncateFullyAndStartAt(2);
    log.appendAsFollower(replicated(0, 1, ['a', 'b', 'c', 'd']));
    expect([log.logStartOffset, log.logEndOffset]).toEqual([0, 4]);
  });

  it('splits what is larger than a segment between batches', () => {
    const disk = new MemoryDisk();
    const log = openLog(disk, { settings: { segmentBytes: 200 } });
    const parts = [0, 1, 2, 3, 4, 5].map((offset) => replicated(offset, 1, [`v${offset}`]));
    log.appendAsFollower(joined(...parts));
    const names = disk.list('data/orders-0').filter((name) => name.endsWith('.log'));
    expect(names).toHaveLength(3);
    expect(contents(log)).toEqual([0, 1, 2, 3, 4, 5].map((offset) => `${offset}:1:v${offset}`));
  });
});

describe('reading', () => {
  function filled(count: number) {
    const disk = new MemoryDisk();
    const log = openLog(disk, { settings: { segmentBytes: 2000, indexIntervalBytes: 200 } });
    for (let index = 0; index < count; index++) log.append(batchOf([`${1000 + index}`, 'x']), 0);
    return { disk, log, size: batchOf(['1000', 'x']).length };
  }

  it('gives whole batches from the one that holds the offset, wherever it is', () => {
    const { log } = filled(300);
    for (let offset = 0; offset < 600; offset++) {
      const bytes = log.read(offset, 500, 600);
      expect(batch.baseOffset(bytes)).toBe(offset - (offset % 2));
      expect(forEachBatch(bytes, () => {})).toBe(bytes.length);
      expect(bytes.length).toBeLessThanOrEqual(500);
      expect(bytes.length).toBeGreaterThan(0);
    }
  });

  it('gives one batch where not even that fits the limit', () => {
    const { log, size } = filled(3);
    expect(log.read(2, 1, 6)).toHaveLength(size);
    expect(log.read(2, 0, 6)).toHaveLength(size);
  });

  it('gives only batches that end below the bound', () => {
    const { log, size } = filled(3);
    expect(log.read(0, 1000, 6)).toHaveLength(3 * size);
    expect(log.read(0, 1000, 5)).toHaveLength(2 * size);
    expect(log.read(0, 1000, 4)).toHaveLength(2 * size);
    expect(log.read(0, 1000, 1)).toHaveLength(0);
    expect(log.read(4, 1000, 4)).toHaveLength(0);
    expect(log.read(6, 1000, 6)).toHaveLength(0);
  });

  it('bounds old reads as well as those at the end', () => {
    const { log, size } = filled(300);
    for (const upTo of [20, 21, 22]) {
      const bytes = log.read(16, 100_000, upTo);
      expect(bytes).toHaveLength(Math.floor((upTo - 16) / 2) * size);
    }
  });

  it('is out of range below the start and above the end, not at the end', () => {
    const { log } = filled(3);
    log.advanceLogStart(2);
    expect(codeOf(() => log.read(1, 100, 6))).toBe(1);
    expect(codeOf(() => log.read(7, 100, 6))).toBe(1);
    expect(codeOf(() => log.read(6, 100, 6))).toBeNull();
    expect(() => log.read(7, 100, 6)).toThrow('offset 7 is not in orders-0, 2 to 6');
  });

  it('reads once per look at the end, however long the log is', () => {
    const { disk, log } = filled(300);
    const before = disk.reads;
    for (const offset of [560, 580, 598]) log.read(offset, 10_000, 600);
    log.read(580, 10_000, 596);
    expect(disk.reads - before).toBe(4);
  });

  it('gives bytes that later appends and truncations do not change', () => {
    const { log } = filled(3);
    const bytes = log.read(4, 1000, 6);
    const copy = bytes.slice();
    log.truncateTo(4);
    log.append(batchOf(['other', 'values']), 9);
    expect(bytes).toEqual(copy);
  });
});

function flipped(bytes: Uint8Array): Uint8Array {
  return withByte(bytes, bytes.length - 1, (bytes[bytes.length - 1] ?? 0) ^ 4);
}

function withByte(bytes: Uint8Array, index: number, value: number): Uint8Array {
  bytes[index] = value;
  return bytes;
}

function withCount(bytes: Uint8Array, count: number): Uint8Array {
  withByte(bytes, 60, count);
  batch.setCrc(bytes);
  return bytes;
}

function withAttributes(bytes: Uint8Array, value: number): Uint8Array {
  withByte(bytes, 22, value);
  batch.setCrc(bytes);
  return bytes;
}

function at(timestamp: number): Uint8Array {
  return buildBatch({ records: [{ timestamp, key: null, value: null, headers: [] }] });
}

it('a new log has nothing to report', () => {
  const findings: string[] = [];
  openLog(new MemoryDisk(), { report: (finding) => findings.push(finding) });
  expect(findings).toEqual([]);
});

describe('a follower that is sent the batch of offsets 2 and 3', () => {
  const sent = () => replicated(2, 1, ['c', 'd']);

  it.each<[string, number, Uint8Array, number]>([
    ['behind its end', 1, sent(), 2],
    ['before its end', 4, sent(), -1],
    ['around its end, but damaged', 3, flipped(sent()), 2],
  ])('does not start anew where it lies %s', (_, start, bytes, code) => {
    const log = openLog(new MemoryDisk());
    log.truncateFullyAndStartAt(start);
    expect([codeOf(() => log.appendAsFollower(bytes)), log.logStartOffset]).toEqual([code, start]);
  });

  it('starts anew where it is empty and stands at the last offset of it', () => {
    const log = openLog(new MemoryDisk());
    log.truncateFullyAndStartAt(3);
    log.appendAsFollower(sent());
    expect(contents(log)).toEqual(['2:1:c', '3:1:d']);
  });

  it('takes nothing of a part, or of too new an epoch, and all of the epoch allowed', () => {
    const log = openLog(new MemoryDisk());
    log.truncateFullyAndStartAt(2);
    log.move.takeChangedFrom();
    const nothing = { baseOffset: -1, lastOffset: -1, appendTimeMs: -1, duplicate: false };
    expect(log.appendAsFollower(sent().subarray(0, 70))).toEqual(nothing);
    expect(log.appendAsFollower(sent(), 0)).toEqual(nothing);
    expect(log.appendAsFollower(sent(), 1)).toEqual({ ...nothing, baseOffset: 2, lastOffset: 3 });
    expect(log.move.takeChangedFrom()).toBe(Number.MAX_SAFE_INTEGER);
  });
});

describe('segments', () => {
  it.each([
    [138, '0.log 2.log 4.log'],
    [137, '0.log 1.log 2.log 3.log 4.log'],
    [10, '0.log 1.log 2.log 3.log 4.log'],
  ])('of %i bytes take batches of 69 as %s', (segmentBytes, files) => {
    const disk = new MemoryDisk();
    const log = openLog(disk, { settings: { segmentBytes } });
    log.appendAsFollower(joined(...[0, 1, 2, 3, 4].map((offset) => replicated(offset, 1, ['a']))));
    expect([filesOf(disk, /log$/), log.size]).toEqual([files, 5 * 69]);
  });

  it('are read no further than needed: from the index entry before, or the recent batch', () => {
    const { disk, log, size } = ofHundredBatches();
    for (let count = 0; count < 30; count++) log.append(batchOf(['a']), 1);
    const costOf = (from: number, maxBytes: number, upTo: number): number => {
      disk.bytesRead = 0;
      log.read(from, maxBytes, upTo);
      return disk.bytesRead / size;
    };
    // The index has offset 60; the last 64 batches begin at 66.
    const costs = [59, 60, 65, 66].map((from) => costOf(from, size, 130));
    expect(costs).toEqual([130 + 1, 70 + 1, 70 + 1, 1]);
    expect([costOf(70, 1e6, 72), costOf(5, 1e6, 5), costOf(130, 1e6, 130)]).toEqual([2, 0, 0]);
  });

  it.each([
    ['offset', 7, 9],
    ['length', 11, 0],
    ['epoch', 15, 1],
  ])('hand out no later batch whose %s was changed', (_, at, value) => {
    const disk = new MemoryDisk();
    const log = openLog(disk);
    for (const epoch of [1, 1, 2]) log.append(batchOf(['a']), epoch);
    disk.bytes(fileOf(0))[138 + at] = value;
    expect(() => log.read(0, 1000, 3)).toThrow(`${fileOf(0)} is damaged at 138`);
    expect(log.read(0, 1000, 2)).toHaveLength(138);
  });

  it('recover a batch that is larger than what is read at once', () => {
    const disk = new MemoryDisk();
    const log = openLog(disk);
    for (const value of ['a', 'b'.repeat(300_000), 'c']) log.append(batchOf([value]), 0);
    expect(openLog(disk).logEndOffset).toBe(3);
  });
});
