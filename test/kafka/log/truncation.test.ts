import { describe, expect, it } from 'vitest';
import { defaultTopicSettings } from '../../../src/kafka/config.ts';
import type { LogObservation } from '../../../src/kafka/observation.ts';
import {
  batchOf,
  codeOf,
  contents,
  fileOf,
  filesOf,
  ofTimes,
  openLog,
  replicated,
  startMs,
} from './logs.ts';
import { MemoryDisk } from './memory-disk.ts';

describe('truncating', () => {
  function three(settings = {}) {
    const disk = new MemoryDisk();
    const observations: LogObservation[] = [];
    const log = openLog(disk, { observations, settings });
    log.append(batchOf(['a', 'b']), 1);
    log.append(batchOf(['c']), 2);
    log.append(batchOf(['d', 'e']), 4);
    return { disk, log, observations };
  }

  it('cuts at a batch, forgets epochs behind it and tells', () => {
    const { log, observations } = three();
    log.truncateTo(2, 1);
    expect(contents(log)).toEqual(['0:1:a', '1:1:b']);
    expect([log.logEndOffset, log.latestEpoch]).toEqual([2, 1]);
    const told = observations.find(({ kind }) => kind === 'log-truncated');
    const knowledge = { epochs: [{ epoch: 1, startOffset: 0 }] };
    expect(told).toMatchObject({ to: 2, highWatermark: 1, knowledge });
    log.append(batchOf(['z']), 7);
    expect(contents(log)).toEqual(['0:1:a', '1:1:b', '2:7:z']);
  });

  it('cuts a whole batch where the offset lies inside it', () => {
    const { log } = three();
    log.truncateTo(4);
    expect(contents(log)).toEqual(['0:1:a', '1:1:b', '2:2:c']);
    expect(log.logEndOffset).toBe(3);
  });

  it('does nothing at or above the end, except to forget an epoch without records', () => {
    const { log, observations } = three();
    log.assignEpochStart(9, 5);
    const told = observations.length;
    log.truncateTo(5);
    expect([log.logEndOffset, log.latestEpoch]).toEqual([5, 4]);
    expect(observations).toHaveLength(told);
  });

  it('removes later segments with their files', () => {
    const { disk, log } = three({ segmentBytes: 80 });
    const logs = () => disk.list('data/orders-0').filter((name) => name.endsWith('.log'));
    expect(logs()).toHaveLength(3);
    log.truncateTo(1);
    expect(logs()).toEqual(['00000000000000000000.log']);
    expect(log.logEndOffset).toBe(0);
    log.append(batchOf(['n']), 5);
    expect(contents(log)).toEqual(['0:5:n']);
  });

  it('starts anew below its first segment', () => {
    const log = openLog(new MemoryDisk());
    log.truncateFullyAndStartAt(100);
    log.append(batchOf(['a']), 1);
    log.truncateTo(50);
    expect([log.logStartOffset, log.logEndOffset, log.latestEpoch]).toEqual([50, 50, -1]);
    log.append(batchOf(['b']), 2);
    expect(contents(log)).toEqual(['50:2:b']);
  });

  it('forgets all epochs when it starts over behind its end', () => {
    const { log } = three();
    log.truncateFullyAndStartAt(10);
    expect([log.latestEpoch, log.epochAt(10)]).toEqual([-1, -1]);
  });

  it('takes the log start back with it', () => {
    const { disk, log } = three();
    log.advanceLogStart(3);
    log.truncateTo(2);
    expect([log.logStartOffset, log.logEndOffset]).toEqual([2, 2]);
    log.append(batchOf(['x']), 5);
    expect(contents(openLog(disk)).at(-1)).toBe('2:5:x');
  });

  it('lowers the recovery point, also below a flush that is under way', async () => {
    const { disk, log } = three();
    let finish = (): void => {};
    disk.onSync = () => new Promise((resolve) => (finish = resolve));
    const flushed = log.flush();
    log.truncateTo(2);
    log.append(batchOf(['x', 'y', 'z']), 5);
    disk.onSync = () => Promise.resolve();
    finish();
    await flushed;
    expect(log.recoveryPoint).toBe(2);
    await log.flush();
    expect(log.recoveryPoint).toBe(5);
    log.truncateTo(3);
    expect(log.recoveryPoint).toBe(2);
  });

  it('tells of everything that is gone when it starts over', () => {
    const { log, observations } = three();
    log.truncateFullyAndStartAt(10, 2);
    expect([log.logStartOffset, log.logEndOffset]).toEqual([10, 10]);
    expect(observations.slice(-2)).toMatchObject([
      { kind: 'log-truncated', to: 0, highWatermark: 2 },
      { kind: 'log-start-moved', start: 10 },
    ]);
  });
});

describe('the epochs of a log', () => {
  function log() {
    const opened = openLog(new MemoryDisk());
    opened.appendAsFollower(replicated(0, 1, ['a', 'b']));
    opened.appendAsFollower(replicated(2, 3, ['c', 'd', 'e']));
    opened.appendAsFollower(replicated(5, 6, ['f']));
    return opened;
  }

  it.each([
    [6, 6, 6],
    [5, 3, 5],
    [3, 3, 5],
    [2, 1, 2],
    [1, 1, 2],
    [0, 0, 0],
    [7, -1, -1],
    [-1, -1, -1],
    [-2, -2, 0],
  ])('answers for epoch %i with epoch %i and end %i', (epoch, leaderEpoch, endOffset) => {
    expect(log().endOffsetForEpoch(epoch)).toEqual({ leaderEpoch, endOffset });
  });

  it('know where a leader started that has appended nothing yet', () => {
    const opened = log();
    opened.assignEpochStart(8, 6);
    expect(opened.endOffsetForEpoch(7)).toEqual({ leaderEpoch: 6, endOffset: 6 });
    expect(opened.endOffsetForEpoch(8)).toEqual({ leaderEpoch: 8, endOffset: 6 });
    opened.assignEpochStart(9, 6);
    expect(opened.endOffsetForEpoch(8)).toEqual({ leaderEpoch: 6, endOffset: 6 });
  });

  it('follow the log start', () => {
    const opened = log();
    opened.advanceLogStart(3);
    expect([opened.epochAt(2), opened.epochAt(3), opened.epochAt(5)]).toEqual([-1, 3, 6]);
    expect(opened.endOffsetForEpoch(1)).toEqual({ leaderEpoch: 1, endOffset: 3 });
  });
});

describe('deleting the log and its past', () => {
  it('removes whole segments that ended before the log start, up to the bound', () => {
    const disk = new MemoryDisk();
    const log = openLog(disk, { settings: { segmentBytes: 100 } });
    for (const value of ['a', 'b', 'c', 'd']) log.append(batchOf([value]), 0);
    log.advanceLogStart(2);
    expect(log.deleteOldSegments(1)).toBe(1);
    expect(log.deleteOldSegments(4)).toBe(1);
    expect(log.logStartOffset).toBe(2);
    expect(contents(log)).toEqual(['2:0:c', '3:0:d']);
    expect(contents(openLog(disk))).toEqual(['2:0:c', '3:0:d']);
  });

  it('keeps to the retention time and size, and never reuses offsets', () => {
    let now = 1_700_000_000_000;
    const wallMs = () => now;
    const disk = new MemoryDisk();
    const settings = { segmentBytes: 100, retentionMs: 1000 };
    const log = openLog(disk, { settings, wallMs });
    for (const value of ['a', 'b', 'c']) log.append(batchOf([value]), 0);
    expect(log.deleteOldSegments(3)).toBe(0);
    now += 1001;
    expect(log.deleteOldSegments(3)).toBe(3);
    expect([log.logStartOffset, log.logEndOffset]).toEqual([3, 3]);
    for (const value of ['d', 'e', 'f']) log.append(batchOf([value]), 0);
    log.updateSettings({ ...sized(), retentionBytes: 138, segmentBytes: 100 });
    expect(log.deleteOldSegments(6)).toBe(1);
    expect(contents(log)).toEqual(['4:0:e', '5:0:f']);
  });

  it('removes the directory', () => {
    const disk = new MemoryDisk();
    const observations: LogObservation[] = [];
    const log = openLog(disk, { observations });
    log.append(batchOf(['a']), 0);
    log.delete();
    expect(disk.exists('data/orders-0')).toBe(false);
    expect(observations.at(-1)?.kind).toBe('log-deleted');
  });
});

describe('looking up times', () => {
  function timed() {
    const log = openLog(new MemoryDisk(), {
      settings: { segmentBytes: 300, indexIntervalBytes: 80 },
    });
    for (const times of [[10, 20], [15], [40, 30], [25], [50]]) {
      const records = times.map((timestamp) => ({
        timestamp,
        key: null,
        value: null,
        headers: [],
      }));
      log.append(batchOf([], { records }), 3);
    }
    return log;
  }

  it.each([
    [0, 0, 10],
    [11, 1, 20],
    [20, 1, 20],
    [21, 3, 40],
    [41, 6, 50],
  ])('finds the first record at %i or later', (timestamp, offset, found) => {
    const expected = { offset, timestamp: found, leaderEpoch: 3 };
    expect(timed().offsetForTimestamp(timestamp, 7)).toEqual(expected);
  });

  it('finds none behind the bound or above all times', () => {
    expect(timed().offsetForTimestamp(41, 6)).toBeNull();
    expect(timed().offsetForTimestamp(51, 7)).toBeNull();
  });

  it('finds the record with the largest time', () => {
    expect(timed().maxTimestampOffset(7)).toMatchObject({ offset: 6, timestamp: 50 });
    expect(timed().maxTimestampOffset(6)).toMatchObject({ offset: 3, timestamp: 40 });
    expect(openLog(new MemoryDisk()).maxTimestampOffset(0)).toBeNull();
  });

  it('looks past what was deleted from the start of a batch', () => {
    const log = timed();
    log.advanceLogStart(4);
    expect(log.maxTimestampOffset(6)).toMatchObject({ offset: 4, timestamp: 30 });
  });
});

function sized() {
  return { ...defaultTopicSettings, retentionMs: -1 };
}

describe('a log that is copied', () => {
  function four(observations: LogObservation[] = []) {
    const disk = new MemoryDisk();
    const log = openLog(disk, { observations });
    for (const epoch of [1, 1, 2, 2]) log.append(batchOf(['a']), epoch);
    return { disk, log };
  }

  it('tells once of the lowest offset from which it has changed', () => {
    const { log } = four();
    log.advanceLogStart(1);
    log.truncateTo(2);
    for (const value of 'xy') log.append(batchOf([value]), 3);
    log.truncateTo(3);
    expect([log.move.takeChangedFrom(), log.move.takeChangedFrom()]).toEqual([
      2,
      Number.MAX_SAFE_INTEGER,
    ]);
    log.truncateFullyAndStartAt(9);
    expect(log.move.takeChangedFrom()).toBe(1);
  });

  it('hands its start, settings and epochs to the copy that takes its place', async () => {
    const observations: LogObservation[] = [];
    const [{ log }, { disk, log: copy }] = [four(), four(observations)];
    log.advanceLogStart(1);
    log.assignEpochStart(5, 4);
    log.updateSettings({ ...sized(), maxMessageBytes: 1 });
    disk.open(`${copy.directory}/future`, true).close();
    await copy.flush();
    copy.move.replace(log.move, 'future', 'current');
    expect(observations.slice(-2)).toMatchObject([
      { kind: 'log-opened', start: 1, end: 4, clean: true },
      { kind: 'settings-used', settings: { maxMessageBytes: 1 } },
    ]);
    expect([0, 1, 2, 4].map((offset) => copy.epochAt(offset))).toEqual([-1, 1, 2, 5]);
    await copy.flush();
    expect(
      filesOf(
        disk.powerLoss(() => 0),
        /future|current/,
      ),
    ).toBe('current');
  });
});

it('a log’s start moves up to its end, neither beyond nor back', () => {
  const log = openLog(new MemoryDisk());
  log.append(batchOf(['a', 'b']), 1);
  const codes = [3, 2, 1].map((offset) => codeOf(() => log.advanceLogStart(offset)));
  expect([codes, log.logStartOffset]).toEqual([[1, null, null], 2]);
});

describe('a search by time', () => {
  const batches = [[10, 20], [15], [40, 30, 40], [25], [50, 5], [35], [60], [45, 55]];

  function timed() {
    const disk = new MemoryDisk();
    const log = openLog(disk, { settings: { segmentBytes: 250, indexIntervalBytes: 1 } });
    for (const times of batches) log.append(ofTimes(times), 3);
    return { disk, log };
  }

  it('finds what a list of the records has, between any start and bound', () => {
    const { log } = timed();
    const all = batches.flat().map((timestamp, offset) => ({ offset, timestamp, leaderEpoch: 3 }));
    for (let start = 0; start <= all.length; start++) {
      log.advanceLogStart(start);
      for (let upTo = start; upTo <= all.length; upTo++) {
        const seen = all.slice(start, upTo);
        const first = (time: number) => seen.find(({ timestamp }) => timestamp >= time) ?? null;
        const times = all.flatMap(({ timestamp }) => [timestamp, timestamp + 1]);
        expect(times.map((time) => log.offsetForTimestamp(time, upTo))).toEqual(times.map(first));
        const largest = Math.max(...seen.map(({ timestamp }) => timestamp));
        expect(log.maxTimestampOffset(upTo)).toEqual(first(largest));
      }
    }
  });

  it('answers CORRUPT_MESSAGE for records that it needs and cannot read', () => {
    const { disk, log } = timed();
    disk.bytes(fileOf(0))[61] = 0;
    expect(codeOf(() => log.offsetForTimestamp(20, 13))).toBe(2);
  });

  it('opens no batch whose header says enough, and none behind the bound', () => {
    const { disk, log } = timed();
    // The records of [15], behind the 75 bytes of [10, 20].
    disk.bytes(fileOf(0))[75 + 61] = 0;
    expect(log.maxTimestampOffset(2)).toMatchObject({ offset: 1 });
    expect(log.maxTimestampOffset(5)).toMatchObject({ offset: 3 });
    log.advanceLogStart(2);
    expect(log.maxTimestampOffset(6)).toMatchObject({ offset: 3 });
    expect(log.offsetForTimestamp(16, 6)).toMatchObject({ offset: 3 });
    expect(log.offsetForTimestamp(0, 2)).toBeNull();
  });

  it('goes by the broker’s time where the topic has that', () => {
    const log = openLog(new MemoryDisk(), { settings: { messageTimestampType: 'LogAppendTime' } });
    log.append(ofTimes([10, 20]), 3);
    expect(log.offsetForTimestamp(15, 2)).toEqual({
      offset: 0,
      timestamp: startMs,
      leaderEpoch: 3,
    });
  });

  it.each([1, 2])('finds the first of %i records without a time as the latest', (upTo) => {
    const log = openLog(new MemoryDisk());
    log.append(ofTimes([-1, -1]), 3);
    expect(log.maxTimestampOffset(upTo)).toEqual({ offset: 0, timestamp: -1, leaderEpoch: 3 });
  });

  it.each<[number | 'the largest', number, number, number]>([
    [150, 0, 30, 7],
    [151, 0, 30, 4],
    [291, 0, 30, 0],
    [150, 0, 10, 0],
    [0, 10, 30, 10],
    ['the largest', 0, 30, 1],
    ['the largest', 10, 20, 1],
    ['the largest', 17, 30, 4],
  ])('for %s in [%i, %i) reads at most %i batches', (time, start, upTo, most) => {
    const disk = new MemoryDisk();
    // Ten batches to a segment, of which each third is in the index.
    const log = openLog(disk, { settings: { segmentBytes: 680, indexIntervalBytes: 204 } });
    for (let offset = 0; offset < 30; offset++) log.append(ofTimes([offset * 10]), 3);
    log.advanceLogStart(start);
    if (time === 'the largest') log.maxTimestampOffset(upTo);
    else log.offsetForTimestamp(time, upTo);
    expect(disk.bytesRead / 68).toBeLessThanOrEqual(most);
  });
});
