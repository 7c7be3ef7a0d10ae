import { describe, expect, it } from 'vitest';
import { encodeCheckpoint } from '../../../src/kafka/log/checkpoint.ts';
import { findDamage } from '../../../src/kafka/log/damage.ts';
import type { LogObservation } from '../../../src/kafka/observation.ts';
import { buildBatch } from '../../../src/kafka/records/builder.ts';
import {
  batchOf,
  contents,
  directory,
  fileOf,
  filesOf,
  openLog,
  replicated,
  settled,
  shortened,
  type TestOptions,
} from './logs.ts';
import { MemoryDisk } from './memory-disk.ts';

const settings = { segmentBytes: 300, indexIntervalBytes: 100 };

/** Twelve batches of one record, four to a segment, in epochs 1, 2 and 3. */
function twelve(disk = new MemoryDisk()) {
  const log = openLog(disk, { settings });
  for (let index = 0; index < 12; index++) log.append(batchOf([`v${index % 10}`]), epochOf(index));
  return { disk, log };
}

const epochOf = (index: number): number => 1 + Math.floor(index / 5);
const upTo = (end: number): string[] =>
  Array.from({ length: end }, (_, index) => `${index}:${epochOf(index)}:v${index % 10}`);

describe('a log that preallocates', () => {
  const roomy = { ...settings, preallocate: true };
  const fileSizes = (disk: MemoryDisk): number[] =>
    disk
      .list(directory)
      .filter((name) => name.endsWith('.log'))
      .map((name) => disk.open(`${directory}/${name}`).size());

  function five() {
    const disk = new MemoryDisk();
    const log = openLog(disk, { settings: roomy });
    for (let index = 0; index < 5; index++) log.append(batchOf([`v${index}`]), 1);
    return { disk, log };
  }

  it('has the growing segment at its full size, and closed ones at what they hold', async () => {
    const { disk, log } = five();
    expect(fileSizes(disk)).toEqual([280, 300]);
    await log.close();
    expect(fileSizes(disk)).toEqual([280, 70]);
  });

  it('has all its records after a crash, and none of the zeros', () => {
    const disk = five().disk.crash();
    expect(contents(openLog(disk, { settings: roomy }))).toEqual(upTo(5));
    expect(fileSizes(disk)).toEqual([280, 70, 0]);
  });
});

describe('after a clean stop', () => {
  it('a log comes back whole, without reading all of it', async () => {
    const { disk, log } = twelve();
    await log.close();
    disk.reads = 0;
    const again = openLog(disk, { settings, cleanShutdown: true });
    // Two checkpoints, three indexes, one snapshot, and the last segment's end.
    expect(disk.reads).toBeLessThanOrEqual(7);
    expect(again.recoveryPoint).toBe(12);
    expect(contents(again)).toEqual(upTo(12));
    expect(again.endOffsetForEpoch(2)).toEqual({ leaderEpoch: 2, endOffset: 10 });
    again.append(batchOf(['next']), 9);
    expect(contents(again).at(-1)).toBe('12:9:next');
  });

  it.each([
    '00000000000000000004.index',
    '00000000000000000008.index',
    'leader-epoch-checkpoint',
    '00000000000000000012.snapshot',
  ])('%s may be missing or damaged', async (name) => {
    for (const damage of ['missing', 'zeros', 'cut'] as const) {
      const { disk, log } = twelve();
      await log.close();
      if (damage === 'missing') disk.remove(`${directory}/${name}`);
      if (damage === 'zeros') disk.bytes(`${directory}/${name}`).fill(0);
      if (damage === 'cut') disk.open(`${directory}/${name}`).truncate(20);
      const again = openLog(disk, { settings, cleanShutdown: true });
      expect(contents(again)).toEqual(upTo(12));
      expect(again.endOffsetForEpoch(1)).toEqual({ leaderEpoch: 1, endOffset: 5 });
      expect(again.endOffsetForEpoch(2)).toEqual({ leaderEpoch: 2, endOffset: 10 });
    }
  });

  it('an end that is not sound after all is cut', async () => {
    const { disk, log } = twelve();
    await log.close();
    const bytes = disk.bytes(`${directory}/00000000000000000008.log`);
    bytes[bytes.length - 1] = 9;
    const again = openLog(disk, { settings, cleanShutdown: true });
    expect(contents(again)).toEqual(upTo(11));
    expect(again.recoveryPoint).toBeLessThanOrEqual(11);
  });
});

describe('after an unclean stop', () => {
  it('a log cut at any byte comes back up to there', () => {
    const size = twelve().disk.bytes(`${directory}/00000000000000000004.log`).length;
    for (let cut = 0; cut < size; cut += 7) {
      const { disk } = twelve();
      disk.open(`${directory}/00000000000000000004.log`).truncate(cut);
      const again = openLog(disk, { settings });
      expect(contents(again)).toEqual(upTo(4 + Math.floor((cut / size) * 4)));
      expect(disk.exists(`${directory}/00000000000000000008.log`)).toBe(false);
      again.append(batchOf(['on']), 9);
      expect(contents(openLog(disk, { settings })).at(-1)).toMatch(/:9:on$/);
    }
  });

  it('a hole of zeros ends the log in front of it', () => {
    const { disk } = twelve();
    disk.bytes(`${directory}/00000000000000000004.log`).fill(0, 75, 90);
    expect(contents(openLog(disk, { settings }))).toEqual(upTo(5));
  });

  it('junk behind the last batch is cut off for good', () => {
    const { disk } = twelve();
    const path = `${directory}/00000000000000000008.log`;
    const size = disk.bytes(path).length;
    disk.open(path).write(size, new Uint8Array(500).fill(7));
    expect(contents(openLog(disk, { settings }))).toEqual(upTo(12));
    expect(disk.bytes(path)).toHaveLength(size);
  });

  it('a missing segment ends the log, so that none has a hole', () => {
    const { disk } = twelve();
    disk.remove(`${directory}/00000000000000000004.log`);
    expect(contents(openLog(disk, { settings }))).toEqual(upTo(4));
    expect(disk.list(directory)).not.toContain('00000000000000000008.log');
  });

  it('a cut that was lost is made again, or the log is as it was before, epochs and all', async () => {
    const ends = new Set<number>();
    for (let kept = 0; kept < 128; kept++) {
      const { disk, log } = twelve();
      await log.flush();
      log.truncateTo(5);
      let choice = kept;
      const after = disk.powerLoss((below) => {
        const isKept = choice % 2;
        choice >>= 1;
        return isKept * (below / 2);
      });
      const again = openLog(after, { settings, recoveryPoint: log.recoveryPoint });
      expect(contents(again)).toEqual(upTo(again.logEndOffset));
      ends.add(again.logEndOffset);
    }
    expect([...ends].sort((a, b) => a - b)).toEqual([5, 8, 12]);
  });

  it('only what lies above the recovery point is read', async () => {
    const { disk, log } = twelve();
    await log.flush();
    expect(log.recoveryPoint).toBe(12);
    // Damage below it goes unseen, as in Kafka; it shows that the segment was not read.
    disk.bytes(`${directory}/00000000000000000000.log`).fill(0, 40, 44);
    const again = openLog(disk, { settings, recoveryPoint: log.recoveryPoint });
    expect([again.logStartOffset, again.logEndOffset, again.recoveryPoint]).toEqual([0, 12, 12]);
    expect(openLog(disk, { settings }).logEndOffset).toBe(0);
  });

  it('bytes of an older epoch behind newer ones are old bytes that show again', () => {
    const disk = new MemoryDisk();
    const log = openLog(disk);
    log.appendAsFollower(replicated(0, 5, ['a']));
    const old = replicated(1, 5, ['b']);
    const size = disk.bytes(`${directory}/00000000000000000000.log`).length;
    log.append(batchOf(['x']), 6);
    disk.open(`${directory}/00000000000000000000.log`).write(2 * size, withOffset(old, 2));
    expect(contents(openLog(disk))).toEqual(['0:5:a', '1:6:x']);
  });

  it('tells how much is left', () => {
    const { disk } = twelve();
    disk.open(`${directory}/00000000000000000008.log`).truncate(10);
    const observations: LogObservation[] = [];
    openLog(disk, { settings, observations });
    const knowledge = {
      epochs: [
        { epoch: 1, startOffset: 0 },
        { epoch: 2, startOffset: 5 },
      ],
    };
    expect(observations[0]).toMatchObject({ kind: 'log-opened', start: 0, end: 8, knowledge });
  });

  it('a log start behind all that is left empties the log', async () => {
    const { disk, log } = twelve();
    log.advanceLogStart(10);
    await log.flush();
    disk.open(`${directory}/00000000000000000008.log`).truncate(0);
    const again = openLog(disk, { settings });
    expect([again.logStartOffset, again.logEndOffset]).toEqual([10, 10]);
    again.append(batchOf(['on']), 9);
    expect(contents(again)).toEqual(['10:9:on']);
  });

  it('a start inside the log is kept once it was flushed', async () => {
    const { disk, log } = twelve();
    log.advanceLogStart(6);
    await log.flush();
    const again = openLog(disk, { settings });
    expect(again.logStartOffset).toBe(6);
    expect(contents(again)).toEqual(upTo(12).slice(6));
    expect(again.epochAt(5)).toBe(-1);
  });

  it('a start that was lost leaves records whose epochs are known all the same', async () => {
    const { disk, log } = twelve();
    log.advanceLogStart(6);
    await log.flush();
    disk.remove(`${directory}/00000000000000000006.start`);
    const again = openLog(disk, { settings, recoveryPoint: log.recoveryPoint });
    expect(contents(again)).toEqual(upTo(12));
    expect([0, 4, 5, 9, 10].map((offset) => again.epochAt(offset))).toEqual([1, 1, 2, 2, 3]);
    expect(await findDamage(again, async () => true)).toBeNull();
  });

  it('files that were being written mean nothing', () => {
    const { disk } = twelve();
    disk.open(`${directory}/leader-epoch-checkpoint.tmp`, true).write(0, new Uint8Array(9));
    openLog(disk, { settings });
    expect(disk.list(directory)).not.toContain('leader-epoch-checkpoint.tmp');
  });
});

function withOffset(bytes: Uint8Array, offset: number): Uint8Array {
  bytes[7] = offset;
  return bytes;
}

it('a log has all its epochs, though its recovery point is that of a former replica', async () => {
  for (let turns = 0; turns < 100; turns++) {
    const disk = new MemoryDisk();
    const log = openLog(disk, { settings: { segmentIndexBytes: 4 } });
    const records = [{ timestamp: 1, key: null, value: null, headers: [] }];
    for (let epoch = 0; epoch < 5; epoch++) log.append(buildBatch({ records }), epoch);
    // Its process ends at some step of the flushes that are under way.
    for (let turn = 0; turn < turns; turn++) await Promise.resolve();
    log.abandon();
    const next = openLog(disk, { cleanShutdown: false, recoveryPoint: 5 });
    const ends = [0, 1, 2, 3].map((epoch) => next.endOffsetForEpoch(epoch).endOffset);
    expect(ends).toEqual([1, 2, 3, 4]);
  }
});

describe('an opening', () => {
  type Spoil = (disk: MemoryDisk) => unknown;
  const without = (path: string) => (disk: MemoryDisk) => disk.remove(path);
  const adding = (path: string) => (disk: MemoryDisk) => disk.open(path, true).close();
  const both =
    (first: Spoil, second: Spoil): Spoil =>
    (disk) => [first(disk), second(disk)];
  const spoilOffset5: Spoil = (disk) => disk.bytes(fileOf(4)).fill(9, 139, 140);
  const checkpoint = `${directory}/leader-epoch-checkpoint`;
  const clean = { cleanShutdown: true };

  /** Of twelve batches that were closed, and then spoilt. */
  async function reopened(spoil: Spoil, options: TestOptions) {
    const { disk, log: former } = twelve();
    await former.close();
    spoil(disk);
    disk.openFiles = 0;
    const findings: string[] = [];
    const report = (finding: string) => findings.push(shortened(finding));
    return { disk, findings, log: openLog(disk, { settings, report, ...options }) };
  }

  const all = '0-12 in 0.log 4.log 8.log';
  const cut = '4.log does not go on at byte 70 of 280: the log is cut there, at offset 5';
  const kept =
    '4.log is damaged at byte 70: the log is cut there, at offset 5; ' +
    'the rest is kept as 4.log.aside';
  const deleted = (base: number) => `${base}.log is left out and deleted (280 bytes)`;
  const aside = '8.log is left out, and kept as 8.log.aside';
  const anew = (base: number) => `${base}.log is read anew, as its index does not fit`;
  const late = `${directory} starts at offset 4 instead of 0`;

  /** Holds the opening to its offsets and files, and to what it has reported. */
  async function leaves(spoil: Spoil, options: TestOptions, state: string, ...told: string[]) {
    const { disk, findings, log } = await reopened(spoil, options);
    const range = `${log.logStartOffset}-${log.logEndOffset} in ${filesOf(disk, /\.log/)}`;
    const flags = `${log.wasIntact ? ', intact' : ''}${log.lacksStart ? ', lacks start' : ''}`;
    expect([range + flags, findings]).toEqual([state, told]);
    expect(log.recoveryPoint).toBeLessThanOrEqual(log.logEndOffset);
    await log.close();
    expect(disk.openFiles).toBe(0);
  }

  it('is intact only after a clean stop, and tells of flushed files that are gone', async () => {
    await leaves(() => {}, clean, `${all}, intact`);
    await leaves(without(fileOf(4, 'index')), clean, all, anew(4));
    await leaves(without(checkpoint), {}, all);
    const gone = 'leader-epoch-checkpoint is missing, damaged or too short: the log is read anew';
    await leaves(without(checkpoint), { recoveryPoint: 1 }, all, gone);
  });

  it('deletes damage from the recovery point on, and keeps what was durable', async () => {
    const left = '0-5 in 0.log 4.log 4.log.aside 5.log';
    await leaves(spoilOffset5, { recoveryPoint: 5 }, '0-5 in 0.log 4.log 5.log', cut, deleted(8));
    await leaves(spoilOffset5, { recoveryPoint: 6 }, left, kept, deleted(8));
    await leaves(spoilOffset5, { recoveryPoint: 8 }, all);
    for (const options of [{ recoveryPoint: 12, verifiesAll: true }, { keepsAll: true }]) {
      await leaves(spoilOffset5, options, `${left} 8.log.aside`, kept, aside);
    }
    const shorten: Spoil = (disk) => {
      disk.open(fileOf(4)).truncate(75);
      disk.open(fileOf(8)).truncate(0);
    };
    await leaves(shorten, clean, left, anew(4), kept, '8.log is left out and deleted (0 bytes)');
  });

  it('deletes all behind a missing segment, unless its start is vouched for', async () => {
    const gap = (to: number) => `${to}.log does not follow: offsets ${to - 4} to ${to} are missing`;
    await leaves(without(fileOf(4)), {}, '0-4 in 0.log 4.log', gap(8), deleted(8));
    await leaves(without(fileOf(0)), {}, '0-0 in 0.log', gap(4), deleted(4), deleted(8));
    const rest = '4-12 in 4.log 8.log';
    await leaves(without(fileOf(0)), { recoveryPoint: 4 }, `${rest}, lacks start`, late);
    await leaves(without(fileOf(0)), clean, `${rest}, intact, lacks start`, late);
  });

  it('removes segments that end at its start but the last, and all that end below', async () => {
    await leaves(adding(fileOf(4, 'start')), {}, '4-12 in 4.log 8.log');
    await leaves(adding(fileOf(12, 'start')), {}, '12-12 in 8.log');
    const told = [
      `${directory}: ends at offset 12, below its start at 13`,
      ...[0, 4, 8].map(deleted),
    ];
    await leaves(adding(fileOf(13, 'start')), {}, '13-13 in 13.log', ...told);
    expect((await reopened(adding(fileOf(13, 'start')), clean)).log.wasIntact).toBe(false);
  });

  it('ends a segment where the next starts, whatever its index says', async () => {
    const undoCut = both(without(fileOf(8)), adding(fileOf(5)));
    await leaves(undoCut, { recoveryPoint: 5 }, '0-5 in 0.log 4.log 5.log', anew(4), cut);
  });

  it('puts aside all bytes from the damage on, and over nothing that is there', async () => {
    const spoil: Spoil = (disk) => {
      spoilOffset5(disk);
      disk.open(fileOf(4)).truncate(1_048_576 + 100);
      adding(fileOf(4, 'log.aside'))(disk);
      disk.writes = 0;
    };
    const { disk } = await reopened(spoil, { keepsAll: true });
    const bytes = disk.bytes(fileOf(4, 'log.2.aside'));
    expect([bytes.length, disk.writes]).toEqual([1_048_576 + 30, 1]);
    expect(bytes.slice(70, 210)).toEqual(twelve().disk.bytes(fileOf(4)).slice(140));
  });

  it('makes a cut durable unasked, with the index of what is left', async () => {
    const { disk } = await reopened(spoilOffset5, {});
    await settled();
    const after = disk.powerLoss(() => 0);
    expect(filesOf(after, /log|index/)).toBe('0.index 0.log 4.index 4.log 5.log');
    const again = openLog(after, { settings, recoveryPoint: 5, report: expect.unreachable });
    expect(contents(again)).toEqual(upTo(5));
  });

  it('writes anew a missing index, and removes orphans and older start marks', async () => {
    const spoil: Spoil = (disk) => {
      disk.rename(fileOf(4, 'index'), fileOf(5, 'index'));
      for (const start of [1, 2]) adding(fileOf(start, 'start'))(disk);
    };
    const { disk, log } = await reopened(spoil, clean);
    expect(filesOf(disk, /index|start/)).toBe('0.index 1.start 2.start 8.index');
    await log.flush();
    expect(filesOf(disk, /index|start/)).toBe('0.index 2.start 4.index 8.index');
  });

  it('counts nothing as durable that it has only read, until it has synced it', async () => {
    const { disk, log } = await reopened(() => {}, { recoveryPoint: 9 });
    disk.synced.length = 0;
    expect(log.recoveryPoint).toBe(9);
    await log.flush();
    expect(disk.synced.filter((path) => path.endsWith('.log'))).toEqual([fileOf(8)]);
  });

  const saying =
    (epochs: string): Spoil =>
    (disk) => {
      const rows = epochs.split(' ').map((entry) => entry.split('@').map(Number));
      disk.remove(checkpoint);
      disk.open(checkpoint, true).write(0, encodeCheckpoint(rows));
    };

  it.each<[string, TestOptions, boolean]>([
    ['1@0 2@5 3@10 9@12', clean, false],
    ['1@0 2@5 9@8', { recoveryPoint: 8 }, false],
    ['2@5 3@10', { recoveryPoint: 3 }, false],
    ['2@5 3@10', { recoveryPoint: 4 }, true],
    ['2@0 1@5', { ...clean, recoveryPoint: 12 }, true],
  ])('has the epochs of its records from a checkpoint of %s, by %j', async (rows, how, tells) => {
    const { log, findings } = await reopened(saying(rows), how);
    expect(contents(log)).toEqual(upTo(12));
    expect([log.epochAt(0), log.latestEpoch, findings.length > 0]).toEqual([1, 3, tells]);
  });

  it('believes a checkpoint that reaches its start, and any after a clean stop', async () => {
    const flushed = { recoveryPoint: 12 };
    await leaves(saying('0@0 2@5 3@10'), flushed, all);
    await leaves(saying('2@5 3@10'), { ...clean, ...flushed }, `${all}, intact`);
    const rest = '-12 in 4.log 8.log';
    await leaves(both(saying('2@5 3@10'), adding(fileOf(5, 'start'))), flushed, `5${rest}`);
    const lost = both(saying('1@4 2@5 3@10'), without(fileOf(0)));
    await leaves(lost, flushed, `4${rest}, lacks start`, late);
  });

  it('learns from a segment that is read anew the epochs that its checkpoint lacks', async () => {
    const { log } = await reopened(both(saying('1@0 2@5'), without(fileOf(8, 'index'))), clean);
    expect(log.endOffsetForEpoch(2)).toEqual({ leaderEpoch: 2, endOffset: 10 });
  });

  it.each<[string, number, TestOptions, number]>([
    ['an epoch older than the segment before', 15, { recoveryPoint: 8 }, 8],
    ['another offset', 70 + 7, {}, 9],
    ['another offset than a clean stop left', 210 + 7, clean, 11],
  ])('ends in front of a batch with %s', async (_, at, options, end) => {
    const { log } = await reopened((disk) => disk.bytes(fileOf(8)).fill(1, at, at + 1), options);
    expect(contents(log)).toEqual(upTo(end));
  });

  it('keeps the segments behind one that has only junk to lose', async () => {
    const junk = '4.log does not go on at byte 280 of 300: the log is cut there, at offset 8';
    await leaves((disk) => disk.open(fileOf(4)).truncate(300), {}, `${all} 12.log`, junk);
  });

  it('puts aside each byte at its place, however far behind the damage', async () => {
    const far: Spoil = (disk) => disk.open(fileOf(4)).write(1_100_070, Uint8Array.of(7, 8));
    const { disk } = await reopened(both(spoilOffset5, far), { keepsAll: true });
    expect([...disk.bytes(fileOf(4, 'log.aside')).subarray(1_099_999)]).toEqual([0, 7, 8]);
  });

  it('that cuts nothing syncs nothing unasked, and gives the last segment no index', async () => {
    const { disk, log } = await reopened(without(fileOf(8, 'index')), {});
    disk.synced.length = 0;
    await settled();
    expect(disk.synced).toEqual([]);
    await log.flush();
    expect(filesOf(disk, /index/)).toBe('0.index 4.index');
  });

  it('that is left with a gap by a clean stop reads on behind it, up to the bound', async () => {
    const { log } = await reopened(without(fileOf(4)), clean);
    expect(log.read(5, 1, 9)).toEqual(replicated(8, 2, ['v8']));
    expect(log.read(5, 1, 8)).toHaveLength(0);
  });
});
