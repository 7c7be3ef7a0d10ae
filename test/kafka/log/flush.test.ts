import { describe, expect, it } from 'vitest';
import { DiskError } from '../../../src/host/disk.ts';
import { defaultTopicSettings } from '../../../src/kafka/config.ts';
import type { Log } from '../../../src/kafka/log/log.ts';
import { kafkaLogRules } from '../../../src/kafka/log/rules.ts';
import type { LogObservation } from '../../../src/kafka/observation.ts';
import { wrongRulesOf } from '../../kafka-suite/bugs/wrong-rules-of.ts';
import {
  batchOf,
  contents,
  directory,
  fileOf,
  filesOf,
  openLog,
  settled,
  shortened,
} from './logs.ts';
import { MemoryDisk, pickFrom } from './memory-disk.ts';

/** What is left when the disk loses all that it may lose. */
const loseAll = () => 0;

describe('flushing', () => {
  it('makes all that was appended durable, with every directory that leads to it', async () => {
    const disk = new MemoryDisk();
    const log = openLog(disk, { settings: { segmentBytes: 150 } });
    for (const value of ['a', 'b', 'c', 'd', 'e']) log.append(batchOf([value]), 1);
    await log.flush();
    expect(log.recoveryPoint).toBe(5);
    expect(contents(openLog(disk.powerLoss(loseAll)))).toHaveLength(5);
  });

  it('covers what was appended while another flush was running', async () => {
    const disk = new MemoryDisk();
    const log = openLog(disk);
    log.append(batchOf(['a']), 1);
    const finish: (() => void)[] = [];
    disk.onSync = () => new Promise((resolve) => finish.push(resolve));
    const first = log.flush();
    log.append(batchOf(['b']), 1);
    const second = log.flush();
    const third = log.flush();
    disk.onSync = () => Promise.resolve();
    for (const each of finish) each();
    await first;
    expect(log.recoveryPoint).toBe(1);
    await Promise.all([second, third]);
    expect(log.recoveryPoint).toBe(2);
    expect(contents(openLog(disk.powerLoss(loseAll)))).toHaveLength(2);
  });

  it('is told when it has succeeded, with the cuts that it covers', async () => {
    const observations: LogObservation[] = [];
    const told = () =>
      observations.flatMap((one) =>
        one.kind === 'log-flushed' ? [[one.end, one.coversCuts]] : [],
      );
    const disk = new MemoryDisk();
    const log = openLog(disk, { observations });
    for (const value of ['a', 'b', 'c']) log.append(batchOf([value]), 1);
    expect(told()).toEqual([]);
    const cutMeanwhile = log.flush();
    log.truncateTo(2);
    log.append(batchOf(['x']), 2);
    await cutMeanwhile;
    await log.flush();
    expect(told()).toEqual([
      [2, false],
      [3, true],
    ]);
    log.append(batchOf(['y']), 2);
    disk.failing = { kind: 'sync', code: 'EIO' };
    await expect(log.flush()).rejects.toThrow(DiskError);
    expect(told()).toHaveLength(2);
  });

  it('is told of no log that was deleted meanwhile', async () => {
    const observations: LogObservation[] = [];
    const log = openLog(new MemoryDisk(), { observations });
    log.append(batchOf(['a']), 1);
    const flushed = log.flush();
    log.delete();
    await flushed;
    expect(observations.at(-1)?.kind).toBe('log-deleted');
  });

  it('happens by itself for segments that are full', async () => {
    const disk = new MemoryDisk();
    const log = openLog(disk, { settings: { segmentBytes: 150 } });
    for (const value of ['a', 'b', 'c']) log.append(batchOf([value]), 1);
    await settled();
    expect(log.recoveryPoint).toBeGreaterThanOrEqual(2);
    expect(contents(openLog(disk.powerLoss(loseAll))).length).toBeGreaterThanOrEqual(2);
  });

  it('does not mind a truncation or deletion meanwhile', async () => {
    const disk = new MemoryDisk();
    const log = openLog(disk, { settings: { segmentBytes: 150 } });
    for (const value of ['a', 'b', 'c']) log.append(batchOf([value]), 1);
    const flushed = log.flush();
    log.truncateTo(0);
    log.append(batchOf(['x']), 2);
    await flushed;
    expect(contents(log)).toEqual(['0:2:x']);
    const last = log.flush();
    log.delete();
    await last;
    expect(disk.exists('data/orders-0')).toBe(false);
  });
});

describe('a failing disk', () => {
  it('ends a log: a failed sync rejects, and nothing is taken or given any more (KAFKA-10778)', async () => {
    const disk = new MemoryDisk();
    const log = openLog(disk);
    log.append(batchOf(['a']), 1);
    disk.failing = { kind: 'sync', code: 'EIO' };
    await expect(log.flush()).rejects.toThrow(DiskError);
    disk.failing = null;
    expect(() => log.append(batchOf(['b']), 1)).toThrow(DiskError);
    await expect(log.flush()).rejects.toThrow(DiskError);
    expect(() => log.read(0, 1000, 1)).toThrow(DiskError);
    expect(log.recoveryPoint).toBe(0);
    expect(() => log.truncateTo(0)).toThrow(DiskError);
    expect(() => log.truncateFullyAndStartAt(5)).toThrow(DiskError);
    expect(log.logEndOffset).toBeGreaterThan(0);
  });

  it('is told of at once where a full segment cannot be synced, for which nobody waits', async () => {
    const disk = new MemoryDisk();
    const told: unknown[] = [];
    const onFailure = (error: unknown): void => void told.push(error);
    const log = openLog(disk, { settings: { segmentBytes: 100 }, onFailure });
    log.append(batchOf(['a']), 1);
    disk.failing = { kind: 'sync', code: 'EIO' };
    log.append(batchOf(['b']), 1);
    await expect(log.flush()).rejects.toThrow(DiskError);
    expect(told).toEqual([expect.any(DiskError)]);
  });

  it('takes appends after a failure where that rule is taken away', async () => {
    const disk = new MemoryDisk();
    const log = openLog(disk, {
      rules: { ...kafkaLogRules, ...wrongRulesOf('KAFKA-10778', 'log') },
    });
    disk.failing = { kind: 'sync', code: 'EIO' };
    await expect(log.flush()).rejects.toThrow(DiskError);
    expect(log.append(batchOf(['b']), 1).baseOffset).toBe(0);
  });

  it('that is full refuses the append and a clean close (KAFKA-13773)', async () => {
    const disk = new MemoryDisk();
    const log = openLog(disk);
    log.append(batchOf(['a']), 1);
    disk.failing = { kind: 'write', code: 'ENOSPC' };
    expect(() => log.append(batchOf(['b']), 1)).toThrow(/ENOSPC/);
    disk.failing = null;
    expect([log.logEndOffset, log.hasFailed]).toEqual([1, true]);
    await expect(log.close()).rejects.toThrow(/ENOSPC/);
    expect(contents(openLog(disk))).toEqual(['0:1:a']);
  });

  it('that fails while a log is opened says so', () => {
    const disk = new MemoryDisk();
    openLog(disk).append(batchOf(['a']), 1);
    disk.failing = { kind: 'open', code: 'EIO' };
    expect(() => openLog(disk)).toThrow(DiskError);
  });

  it('loses nothing that was written when only the process dies', () => {
    const disk = new MemoryDisk();
    const log = openLog(disk);
    for (const value of ['a', 'b', 'c']) log.append(batchOf([value]), 1);
    expect(contents(openLog(disk))).toHaveLength(3);
    expect(contents(openLog(disk.powerLoss(pickFrom(1)))).length).toBeLessThanOrEqual(3);
  });
});

describe('a flush', () => {
  /** Two full segments, all durable. */
  async function flushed() {
    const disk = new MemoryDisk();
    const log = openLog(disk, { settings: { segmentBytes: 150 } });
    for (const value of 'abcd') log.append(batchOf([value]), 1);
    await log.flush();
    disk.synced.length = 0;
    return { disk, log };
  }

  it('syncs what has changed and nothing else, once for all who wait', async () => {
    const disk = new MemoryDisk();
    const log = openLog(disk);
    const syncs = async (...epochs: number[]) => {
      const flushes = epochs.map((epoch) => {
        log.append(batchOf(['a']), epoch);
        return log.flush();
      });
      await Promise.all([...flushes, log.flush()]);
      return disk.synced.splice(0).map(shortened);
    };
    const withEpochs = ['0.log', 'leader-epoch-checkpoint.tmp', directory];
    expect(await syncs(1)).toEqual([...withEpochs, 'data', '']);
    expect(await syncs()).toEqual([]);
    expect(await syncs(1, 1, 1, 1)).toEqual(['0.log', '0.log']);
    expect(await syncs(2)).toEqual(withEpochs);
  });

  it('removes what retention gave up only once the new start is durable', async () => {
    const { disk, log } = await flushed();
    log.advanceLogStart(1);
    log.advanceLogStart(2);
    log.deleteOldSegments(4);
    expect(filesOf(disk, /log|index|start/)).toBe('0.index 0.log 1.start 2.log 2.start');
    await settled();
    expect([filesOf(disk, /log|index|start/), disk.openFiles]).toEqual(['2.log 2.start', 1]);
    expect(openLog(disk.powerLoss(loseAll)).logStartOffset).toBe(2);
  });

  it('removes no file that has come to be needed again', async () => {
    const { disk, log } = await flushed();
    log.advanceLogStart(2);
    log.deleteOldSegments(4);
    log.truncateTo(0);
    log.append(batchOf(['x']), 2);
    await log.flush();
    expect(filesOf(disk, /log|start/)).toBe('0.log 0.start');
    expect(contents(openLog(disk))).toEqual(['0:2:x']);
  });

  it('gives no name to an index whose segment was cut while it was written', async () => {
    const { disk, log } = await flushed();
    disk.onSync = async (path) => {
      if (path === fileOf(2, 'index.tmp')) log.truncateTo(2);
    };
    log.append(batchOf(['e']), 1);
    await log.flush();
    expect(filesOf(disk, /index$/)).toBe('0.index');
  });

  it.each(['log', 'tmp'])(
    'does no more once its log is abandoned at the sync of a %s file',
    async (kind) => {
      const { disk, log } = await flushed();
      const look = () => [filesOf(disk), disk.synced.length];
      let left: unknown;
      disk.onSync = async (path) => {
        if (!path.endsWith(kind)) return;
        await Promise.resolve();
        log.abandon();
        left ??= look();
      };
      log.append(batchOf(['e']), 2);
      await log.flush();
      await log.close();
      expect([look(), disk.openFiles]).toEqual([left, 0]);
    },
  );

  it.each(['close', 'abandon', 'delete'] as const)('and appends end with %s', async (end) => {
    const { disk, log } = await flushed();
    await log[end]();
    disk.failing = { kind: 'open', code: 'EIO' };
    await Promise.all([log.flush(), log.close()]);
    expect(() => log.append(batchOf(['e']), 1)).toThrow('a closed log takes no appends');
    expect(disk.openFiles).toBe(0);
  });

  it('is not begun by a retention that finds nothing to delete', async () => {
    const { disk, log } = await flushed();
    log.updateSettings(defaultTopicSettings);
    log.append(batchOf(['e']), 1);
    expect(log.deleteOldSegments(5)).toBe(0);
    await settled();
    expect(disk.synced).toEqual([]);
  });

  it('writes the index of a segment that was cut, which has none until then', async () => {
    const { disk, log } = await flushed();
    log.truncateTo(1);
    expect(filesOf(disk, /log|index/)).toBe('0.log 1.log');
    await log.flush();
    const after = disk.powerLoss(loseAll);
    expect(filesOf(after, /log|index/)).toBe('0.index 0.log 1.log');
    expect([after.bytes(fileOf(0)).length, disk.openFiles]).toEqual([69, 2]);
  });

  it('removes the mark of an earlier start; that of a later one goes at once', async () => {
    const { disk, log } = await flushed();
    const marks: string[] = [];
    for (const start of [5, 9, 9, 7]) {
      log.truncateFullyAndStartAt(start);
      const before = filesOf(disk, /start/);
      await log.flush();
      marks.push(`${before} > ${filesOf(disk, /start/)}`.replaceAll('.start', ''));
    }
    expect(marks).toEqual(['5 > 5', '5 9 > 9', '9 > 9', '7 > 7']);
  });

  it.each<[string, 'open' | 'sync', (log: Log) => unknown]>([
    ['a new start', 'open', (log) => log.advanceLogStart(1)],
    ['a cut', 'open', (log) => log.truncateTo(1)],
    ['a new segment', 'open', (log) => log.append(batchOf(['e']), 1)],
    ['a close', 'sync', (log) => log.close()],
  ])('or close after %s has failed rejects with that failure', async (_, kind, act) => {
    const { disk, log } = await flushed();
    disk.failing = { kind, code: 'ENOSPC' };
    await expect(async () => act(log)).rejects.toThrow('ENOSPC');
    expect(log.hasFailed).toBe(true);
    disk.failing = { kind: 'open', code: 'EIO' };
    disk.writes = 0;
    // A second failure does not take the place of the first.
    expect(() => log.advanceLogStart(log.logEndOffset)).toThrow();
    disk.failing = null;
    await expect(log.flush()).rejects.toThrow('ENOSPC');
    await expect(log.close()).rejects.toThrow('ENOSPC');
    expect([disk.writes, disk.openFiles]).toEqual([0, 0]);
  });
});

describe('the flush of a full segment that is held at its delay point', () => {
  async function held() {
    const disk = new MemoryDisk();
    const waiting = new Map<string, () => void>();
    const points = { pass: (name: string, then: () => void) => void waiting.set(name, then) };
    const log = openLog(disk, { settings: { segmentBytes: 100 }, points });
    for (const value of 'ab') log.append(batchOf([value]), 1);
    await settled();
    const release = () => {
      waiting.get('segment-closed')!();
      return settled();
    };
    return { disk, log, release };
  }

  it('begins when it is let go; appends go on meanwhile', async () => {
    const { disk, log, release } = await held();
    expect([log.logEndOffset, log.recoveryPoint, disk.synced]).toEqual([2, 0, []]);
    await release();
    expect(log.recoveryPoint).toBe(2);
  });

  it.each(['close', 'abandon', 'delete'] as const)('does nothing after %s', async (end) => {
    const { disk, log, release } = await held();
    await log[end]();
    const look = () => [filesOf(disk), disk.synced.length, log.hasFailed];
    const before = look();
    await release();
    expect(look()).toEqual(before);
  });
});
