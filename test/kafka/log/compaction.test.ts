import { describe, expect, it } from 'vitest';
import {
  emptied,
  filterBatch,
  fromWithinPlaceholder,
  placeholder,
} from '../../../src/kafka/log/compaction/filter.ts';
import { NewestOffsets } from '../../../src/kafka/log/compaction/newest.ts';
import { Transactions } from '../../../src/kafka/log/compaction/transactions.ts';
import type { Log } from '../../../src/kafka/log/log.ts';
import { kafkaLogRules, type LogRules } from '../../../src/kafka/log/rules.ts';
import type { LogObservation } from '../../../src/kafka/observation.ts';
import * as batch from '../../../src/kafka/records/batch.ts';
import { type BatchOptions, buildBatch } from '../../../src/kafka/records/builder.ts';
import { readRecords } from '../../../src/kafka/records/reader.ts';
import { wrongRulesOf } from '../../kafka-suite/bugs/wrong-rules-of.ts';
import {
  atOnce,
  compact,
  filled,
  keyed,
  nine,
  open,
  utf8,
  values,
  written,
} from './compacted-logs.ts';
import { contents, fileOf, filesOf, joined, replica, startMs } from './logs.ts';
import { MemoryDisk } from './memory-disk.ts';

describe('compaction', () => {
  it('keeps the newest record of each key at its offset, and the last segment as it is', async () => {
    const log = open(new MemoryDisk());
    filled(log, ['a=1', 'b=1', 'a=2', 'c=1', 'b=2', 'a=3', 'd=1']);
    expect(await compact(log)).toBe('done');
    expect(values(log)).toEqual(['1:b=1', '2:a=2', '3:c=1', '4:b=2', '5:a=3', '6:d=1']);
    expect(await compact(log)).toBe('clean');
    filled(log, ['e=1', 'f=1']);
    expect(await compact(log)).toBe('done');
    expect(values(log)).toEqual(['3:c=1', '4:b=2', '5:a=3', '6:d=1', '7:e=1', '8:f=1']);
  });

  it('keeps a mark of deletion, with its time, where delete.retention.ms says for ever', async () => {
    const settings = { deleteRetentionMs: Number.MAX_SAFE_INTEGER };
    const log = open(new MemoryDisk(), { settings });
    filled(log, ['a=1', 'a=', 'b=1', 'c=1', 'd=1', 'e=1']);
    expect(await compact(log)).toBe('done');
    expect(log.offsetForTimestamp(startMs, log.logEndOffset)).toMatchObject({
      offset: 1,
      timestamp: startMs,
    });
  });

  it('leaves in the past a time that is too far from the horizon to be counted from it', () => {
    const record = { key: utf8.encode('a'), value: null, headers: [] };
    const bytes = buildBatch({ records: [{ ...record, timestamp: -9e15 }] });
    const kept = filterBatch(
      bytes,
      0,
      () => true,
      () => 2 ** 48,
    );
    expect(readRecords(kept!, 0)[0]?.timestamp).toBeLessThan(-8e15);
  });

  it.each(['gzip', 'snappy', 'lz4', 'zstd'] as const)(
    'takes single records out of a batch packed by %s',
    async (compression) => {
      const log = open(new MemoryDisk(), { settings: { segmentIndexBytes: 4 } });
      log.append(keyed(['a=1', 'b=1', 'c=1'], { compression }), 3);
      log.append(keyed(['b=2'], { compression }), 3);
      log.append(keyed(['d=1']), 4);
      await compact(log);
      expect(contents(log)).toEqual(['0:3:a=1', '2:3:c=1', '3:3:b=2', '4:4:d=1']);
      expect(batch.compression(log.read(0, 1, 5))).toBe(compression);
      expect(batch.verifyBatch(log.read(0, 1, 5))).toBeNull();
    },
  );

  it('leaves nothing of what it has replaced when the log is emptied', async () => {
    const disk = new MemoryDisk();
    const log = open(disk);
    filled(log, ['a=1', 'b=1', 'a=2', 'c=1', 'b=2', 'a=3', 'd=1']);
    await compact(log);
    // As a power loss leaves it that undid the removal.
    disk.open(`${log.directory}/00000000000000000000.log`, true).close();
    open(disk).truncateFullyAndStartAt(20);
    const segments = disk.list(log.directory).filter((name) => name.endsWith('.log'));
    expect(segments).toEqual(['00000000000000000020.log']);
  });

  it('touches nothing above the high watermark', async () => {
    const log = open(new MemoryDisk(), { settings: { segmentIndexBytes: 4 } });
    filled(log, ['a=1', 'a=2', 'a=3', 'a=4']);
    await compact(log, 2);
    expect(values(log)).toEqual(['1:a=2', '2:a=3', '3:a=4']);
    expect(await compact(log, 2)).toBe('clean');
  });

  it('leaves a mark of deletion until its time is up, from the first compaction on', async () => {
    let nowMs = startMs;
    const settings = { segmentIndexBytes: 4, deleteRetentionMs: 1000 };
    const log = open(new MemoryDisk(), { settings, wallMs: () => nowMs });
    const pass = async (text: string): Promise<string[]> => {
      filled(log, [text]);
      await compact(log);
      return values(log);
    };
    filled(log, ['a=1', 'a=', 'b=1']);
    expect(await pass('c=1')).toEqual(['1:', '2:b=1', '3:c=1']);
    nowMs += 999;
    expect(await pass('d=1')).toEqual(['1:', '2:b=1', '3:c=1', '4:d=1']);
    nowMs += 1;
    expect(await pass('e=1')).toEqual(['2:b=1', '3:c=1', '4:d=1', '5:e=1']);
  });

  it('keeps records for their least age, and compacts early what is overdue', async () => {
    let nowMs = startMs;
    const settings = { segmentIndexBytes: 4, minCompactionLagMs: 500, maxCompactionLagMs: 2000 };
    const log = open(new MemoryDisk(), {
      settings: { ...settings, minCleanableDirtyRatio: 1 },
      wallMs: () => nowMs,
    });
    filled(log, ['a=1', 'a=2', 'a=3']);
    expect(log.compaction.findDirt(3)).toBeNull();
    nowMs += 500;
    expect(log.compaction.findDirt(3)).toMatchObject({ first: 0, end: 2, isDue: false });
    nowMs += 1501;
    expect(log.compaction.findDirt(3)).toMatchObject({ isDue: true });
  });

  it('reaches in time what a slow topic has written, for its segments are closed by then', async () => {
    let nowMs = startMs;
    const settings = { segmentBytes: 1e6, maxCompactionLagMs: 2000, minCleanableDirtyRatio: 1 };
    const log = open(new MemoryDisk(), { settings, wallMs: () => nowMs });
    const write = (text: string): void => {
      const records = [{ timestamp: nowMs, key: utf8.encode('a'), value: utf8.encode(text) }];
      log.append(buildBatch({ records: records.map((one) => ({ ...one, headers: [] })) }), 0);
    };
    write('a=1');
    write('a=2');
    nowMs += 2001;
    write('a=3');
    expect(log.compaction.findDirt(3)).toMatchObject({ isDue: true });
    await compact(log);
    expect(values(log)).toEqual(['1:a=2', '2:a=3']);
  });

  it('keeps the last batch of each producer, so that it goes on where it was', async () => {
    const disk = new MemoryDisk();
    const settings = { segmentIndexBytes: 4 };
    const log = open(disk, { settings });
    const by = (producerId: number, baseSequence: number) => ({
      producerId,
      producerEpoch: 0,
      baseSequence,
    });
    filled(log, ['a=1'], by(1, 0));
    filled(log, ['a=2'], by(1, 1));
    filled(log, ['a=3'], by(2, 0));
    filled(log, ['b=1']);
    await compact(log);
    expect(values(log)).toEqual(['2:a=3', '3:b=1']);
    await log.flush();
    const again = open(disk, { settings });
    expect(again.append(keyed(['a=2'], by(1, 1)), 0)).toMatchObject({
      duplicate: true,
      baseOffset: 1,
    });
    expect(() => again.append(keyed(['a=5'], by(1, 3)), 0)).toThrow();
  });

  it('by a wrong rule keeps batches without sequences for ever (KAFKA-8335)', async () => {
    const sizeWith = async (rules: Partial<LogRules>): Promise<number> => {
      const log = open(new MemoryDisk(), {
        rules: { ...kafkaLogRules, ...rules },
      });
      // As a coordinator writes offsets of transactions: by a producer, without sequences.
      const options = { producerId: 7, producerEpoch: 0, baseSequence: -1 };
      for (let i = 0; i < 12; i++)
        log.appendAsFollower(keyed([`a=${i}`], { ...options, baseOffset: i, leaderEpoch: 0 }));
      await compact(log);
      return log.size;
    };
    expect(await sizeWith(wrongRulesOf('KAFKA-8335', 'log'))).toBeGreaterThan(await sizeWith({}));
  });

  it('grows with what is alive, not with what was written', async () => {
    const log = open(new MemoryDisk(), { settings: { segmentBytes: 2000 } });
    let largest = 0;
    for (let round = 0; round < 20; round++) {
      for (let i = 0; i < 100; i++) filled(log, [`k${i % 10}=${round}`]);
      await compact(log);
      largest = Math.max(largest, log.size);
    }
    expect(largest).toBeLessThan(6000);
  });

  it('refuses to vouch for a damaged batch', async () => {
    const disk = new MemoryDisk();
    const log = open(disk, { settings: { segmentIndexBytes: 4 } });
    filled(log, ['a=1', 'a=2', 'a=3']);
    disk.open('data/orders-0/00000000000000000000.log').write(70, new Uint8Array([99]));
    await expect(compact(log)).rejects.toThrow(/damaged/);
    expect(log.hasFailed).toBe(false);
  });

  it('refuses a sound batch that is not where it belongs', async () => {
    const disk = new MemoryDisk();
    const log = open(disk, { settings: { segmentIndexBytes: 4 } });
    filled(log, ['a=1', 'a=2', 'a=3']);
    // The offset, which no checksum covers.
    disk.open('data/orders-0/00000000000000000000.log').write(7, new Uint8Array([9]));
    await expect(compact(log)).rejects.toThrow(/it says offset 9 instead of 0/);
    expect(log.hasFailed).toBe(false);
  });

  it('ends where the log is cut meanwhile, and leaves no file behind', async () => {
    const disk = new MemoryDisk();
    const log = open(disk, { settings: { segmentIndexBytes: 4 } });
    filled(log, ['a=1', 'a=2', 'a=3', 'a=4']);
    let pieces = 0;
    const pause = async (): Promise<void> => {
      pieces += 1;
      if (pieces === 4) log.truncateTo(1);
    };
    expect(await compact(log, 4, { ...atOnce, pause })).toBe('void');
    expect(values(log)).toEqual(['0:a=1']);
    expect(disk.list('data/orders-0').filter((name) => name.endsWith('.tmp'))).toEqual([]);
  });

  it('leaves the log as it was where the disk is full', async () => {
    const disk = new MemoryDisk();
    const log = open(disk, { settings: { segmentIndexBytes: 4 } });
    filled(log, ['a=1', 'a=2', 'a=3']);
    await log.flush();
    disk.failing = { kind: 'write', code: 'ENOSPC' };
    expect(await compact(log)).toBe('void');
    disk.failing = null;
    expect(values(log)).toEqual(['0:a=1', '1:a=2', '2:a=3']);
    expect(await compact(log)).toBe('done');
    expect(values(log)).toEqual(['1:a=2', '2:a=3']);
  });
});

describe('a compaction of what transactions wrote', () => {
  it('takes away what was aborted, which replaces nothing', async () => {
    const log = written(['a=1', '!', 'a=2', 'b=2', '-', 'c=1', '!', 'd=1']);
    await compact(log);
    expect(values(log).filter((text) => text.includes('='))).toEqual(['0:a=1', '5:c=1', '7:d=1']);
    expect(log.lastStableOffset(8)).toBe(7);
  });

  it('does not go through all that was aborted for each batch', () => {
    let looks = 0;
    const aborted = Array.from({ length: 1000 }, (_, at) => ({
      producerId: 7,
      get firstOffset() {
        looks += 1;
        return at * 3;
      },
      lastOffset: at * 3 + 1,
      lastStableOffset: at * 3 + 2,
    }));
    const transactions = new Transactions(aborted);
    const bytes = keyed(['a=1'], { producerId: 7, producerEpoch: 0, transactional: true });
    for (let offset = 0; offset < 3000; offset++) {
      batch.setBaseOffset(bytes, 0, offset);
      expect(transactions.isAborted(bytes, 0)).toBe(offset % 3 === 0);
    }
    expect(looks).toBeLessThan(100_000);
  });

  it('leaves a marker as long as a record of its transaction, and its horizon, and no longer', async () => {
    const log = written(['a=1', '!', 'a=2', '!', 'a=3', '!', 'a=4', '!', 'z=1', '!']);
    const markers = (): number =>
      contents(log).filter((text) => text !== '' && !text.includes('=')).length;
    await compact(log);
    expect(markers()).toBe(5);
    log.appendAsFollower(keyed(['y=1'], { baseOffset: 10, leaderEpoch: 0 }));
    await compact(log);
    expect(markers()).toBe(2);
  });

  it('tells readers of an aborted transaction as long as its marker is there, and no longer', async () => {
    const log = written(['a=1', '-', 'b=1', '!', 'c=1', '!']);
    const aborted = (): number => log.abortedTransactions(0, () => log.logEndOffset).length;
    await compact(log);
    expect(aborted()).toBe(1);
    log.appendAsFollower(keyed(['y=1'], { baseOffset: 6, leaderEpoch: 0 }));
    await compact(log);
    expect(values(log).filter((text) => text.includes('='))).toContain('2:b=1');
    expect(aborted()).toBe(0);
  });

  it('keeps the marker by which alone a producer is known', async () => {
    const log = written(['!']);
    for (const text of ['a=1', 'b=1', 'c=1']) {
      filled(log, [text]);
      await compact(log);
    }
    expect(batch.isControl(log.read(0, 1, 1))).toBe(true);
  });

  it('takes for aborted nothing of another producer, and nothing outside a transaction', () => {
    const aborted = { producerId: 7, firstOffset: 0, lastOffset: 5, lastStableOffset: 6 };
    const isAborted = (producerId: number, transactional: boolean) =>
      new Transactions([aborted]).isAborted(keyed(['a=1'], { producerId, transactional }), 0);
    expect([isAborted(7, true), isAborted(8, true), isAborted(7, false)]).toEqual([
      true,
      false,
      false,
    ]);
  });
});

describe('a follower of a compacted log', () => {
  it('takes the rest of what stands for more than it lacks', async () => {
    const leader = open(new MemoryDisk());
    filled(leader, ['a=1', 'a=2', 'a=3', 'a=4', 'a=5']);
    const follower = open(new MemoryDisk());
    follower.appendAsFollower(leader.read(0, 1, 5));
    await compact(leader);
    follower.appendAsFollower(leader.read(1, 1, 5));
    expect(follower.logEndOffset).toBe(3);
    expect(follower.epochAt(2)).toBe(0);
  });
});

it('the table of newest offsets takes as many keys as it has bytes for', () => {
  const [a, b, c] = ['a', 'b', 'c'].map((key) => utf8.encode(key));
  const newest = new NewestOffsets(2 * (24 + 1));
  const noted = [a, b, a, c].map((key, offset) => newest.note(key!, offset));
  expect(noted).toEqual([true, true, true, false]);
  expect([newest.of(a!), newest.of(c!)]).toEqual([2, -1]);
});

it('the table of newest offsets tells long keys apart by any byte', () => {
  const key = new Uint8Array(200_000);
  const newest = new NewestOffsets(1e6);
  newest.note(key, 5);
  const others = [0, 8191, 8192, 199_999].map((at) => key.with(at, 1));
  expect([key, ...others].map((each) => newest.of(each))).toEqual([5, -1, -1, -1, -1]);
});

describe('a pass', () => {
  it('tells what it replaces, and leaves only the new files', async () => {
    const observations: LogObservation[] = [];
    const { disk, log } = await nine({ observations });
    expect(await log.compaction.compact(log.compaction.findDirt(9)!, atOnce)).toEqual({
      outcome: 'done',
      to: 8,
    });
    expect(observations.filter(({ kind }) => kind.startsWith('log-compact'))).toEqual([
      { kind: 'log-compacting', ...replica, to: 8 },
      { kind: 'log-compacted', ...replica, from: 0, to: 4, nowMs: startMs },
      { kind: 'log-compacted', ...replica, from: 4, to: 8, nowMs: startMs },
    ]);
    expect(filesOf(disk, /log|index/)).toBe('0.4.index 0.4.log 4.8.index 4.8.log 8.log');
    expect([log.move.takeChangedFrom(), disk.openFiles]).toEqual([0, 3]);
    expect(values(open(disk.powerLoss(() => 0)))).toEqual(['5:b=5', '6:c=6', '7:a=7', '8:z=8']);
  });

  it('leaves one empty batch for what goes of each epoch', async () => {
    const { log } = await nine();
    await compact(log);
    expect(log.read(0, 1000, 9)).toEqual(joined(placeholder(0, 2, 1), placeholder(2, 4, 2)));
  });

  it('leaves a segment that gets a plain name again when it is cut', async () => {
    const { disk, log } = await nine();
    await compact(log);
    log.truncateTo(6);
    expect(filesOf(disk, /log$/)).toBe('0.4.log 4.log 6.log');
    expect(values(open(disk))).toEqual(['5:b=5']);
  });

  it('goes as far as it has room for keys, and fails where that is no segment', async () => {
    const { log } = await nine();
    const within = (keyBytes: number) =>
      log.compaction.compact(log.compaction.findDirt(9)!, { ...atOnce, keyBytes });
    await expect(within(24)).rejects.toMatchObject({ code: -1 });
    expect(await within(50)).toEqual({ outcome: 'done', to: 4 });
    expect(await within(75)).toEqual({ outcome: 'done', to: 8 });
  });

  it.each<[string, (log: Log) => unknown]>([
    ['abandoned', (log) => log.abandon()],
    ['begun anew', (log) => log.truncateFullyAndStartAt(20)],
    ['shortened by retention', (log) => [log.advanceLogStart(4), log.deleteOldSegments(9)]],
  ])('replaces nothing where the log is %s at its last step', async (_, act) => {
    const { disk, log } = await nine();
    disk.onSync = async (path) => void (path.endsWith('.log.tmp') && act(log));
    expect(await compact(log)).toBe('void');
    expect(filesOf(disk, /\d\.\d+\.log$/)).toBe('');
    await log.close();
    expect([log.compaction.findDirt(9), disk.openFiles]).toEqual([null, 0]);
  });

  it.each([
    ['read', false],
    ['write', true],
  ] as const)('that cannot %s rejects, and fails the log: %s', async (kind, hasFailed) => {
    const { disk, log } = await nine();
    disk.failing = { kind, code: 'EIO' };
    await expect(compact(log)).rejects.toThrow('EIO');
    expect([log.hasFailed, log.compaction.findDirt(9) === null]).toEqual([hasFailed, hasFailed]);
  });

  it('takes no damaged header for the end of a segment', async () => {
    const { disk, log } = await nine();
    disk.bytes(fileOf(0))[72 + 16] = 9;
    await expect(compact(log)).rejects.toThrow('CORRUPT_MESSAGE: a batch is damaged: header');
  });

  it('is never due in a topic that only deletes', async () => {
    expect(
      (await nine({ settings: { cleanupPolicy: 'delete' } })).log.compaction.findDirt(9),
    ).toBeNull();
  });
});

describe('a batch that is filtered', () => {
  const header = {
    baseOffset: 10,
    leaderEpoch: 3,
    producerId: 7,
    producerEpoch: 2,
    baseSequence: 5,
  };
  const records = [100, 300, 200].map((timestamp, at) => {
    return {
      timestamp,
      key: Uint8Array.of(at),
      value: at === 2 ? null : Uint8Array.of(),
      headers: [],
    };
  });
  const keeping = (bytes: Uint8Array, ...offsets: number[]) =>
    filterBatch(
      bytes,
      0,
      ({ offset }) => offsets.includes(offset),
      () => 5000,
    )!;
  const factsOf = (bytes: Uint8Array) => [
    batch.verifyBatch(bytes),
    readRecords(bytes)
      .map(({ offset, timestamp }) => `${offset}@${timestamp}`)
      .join(' '),
    batch.maxTimestamp(bytes),
    batch.deleteHorizon(bytes),
    batch.attributes(bytes),
  ];

  it.each<[number[], Partial<BatchOptions>, unknown[]]>([
    [[10], {}, ['10@100', 100, null, 0]],
    [[10, 12], { transactional: true }, ['10@100 12@200', 200, 5000, 0x50]],
    [[10, 11, 12], {}, ['10@100 11@300 12@200', 300, 5000, 0x40]],
    [[10], { timestampType: 'LogAppendTime' }, ['10@300', 300, null, 8]],
  ])(
    'to %j, of %j, keeps their times, and has a horizon for a deletion',
    (offsets, options, facts) => {
      const left = keeping(buildBatch({ records, ...header, ...options }), ...offsets);
      expect(factsOf(left)).toEqual([null, ...facts]);
      expect([batch.lastOffset(left), batch.lastSequence(left)]).toEqual([12, 7]);
    },
  );

  it('to all its records is not copied, unless it lacks its horizon', () => {
    const bytes = buildBatch({ records, ...header });
    const marked = keeping(bytes, 10, 11, 12);
    expect(readRecords(marked)).toEqual(readRecords(bytes));
    expect(keeping(marked, 10, 11, 12).buffer).toBe(marked.buffer);
    const plain = keyed(['a=1']);
    expect(keeping(plain, 0).buffer).toBe(plain.buffer);
    const atHorizon = buildBatch({ records: [{ ...records[2]!, timestamp: 5000 }] });
    expect(batch.deleteHorizon(keeping(atHorizon, 0))).toBe(5000);
  });

  it('to nothing keeps its kind and its time, but no codec', () => {
    const left = emptied(buildBatch({ records, transactional: true, compression: 'lz4' }), 0);
    expect([factsOf(left), batch.newestTimestamp(left)]).toEqual([[null, '', 300, null, 0x10], -1]);
  });

  it('to a placeholder is shortened only for a follower that ends inside it, and if sound', () => {
    const sent = placeholder(2, 5, 1);
    expect(fromWithinPlaceholder(sent, 4)).toEqual(placeholder(4, 5, 1));
    for (const end of [1, 2, 5]) expect(fromWithinPlaceholder(sent, end)).toBe(sent);
    const ofProducer = emptied(buildBatch({ records, ...header, baseOffset: 2 }), 0);
    for (const other of [sent.with(40, 0), ofProducer])
      expect(fromWithinPlaceholder(other, 4)).toBe(other);
  });
});
