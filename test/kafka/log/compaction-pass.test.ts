import { describe, expect, it } from 'vitest';
import { defaultTopicSettings } from '../../../src/kafka/config.ts';
import { emptied, placeholder } from '../../../src/kafka/log/compaction/filter.ts';
import type { Log } from '../../../src/kafka/log/log.ts';
import { segmentFileName } from '../../../src/kafka/log/names.ts';
import type { LogObservation } from '../../../src/kafka/observation.ts';
import * as batch from '../../../src/kafka/records/batch.ts';
import { atOnce, compact, filled, keyed, nine, open, values, written } from './compacted-logs.ts';
import { batchOf, directory, fileOf, filesOf, settled, startMs } from './logs.ts';
import { MemoryDisk } from './memory-disk.ts';

const firstCompacted = `${directory}/${segmentFileName(0, 4, 'log')}`;

/** Compacts, and tells the bytes of each piece. */
async function piecesOf(log: Log, pieceBytes: number, atPause = (_count: number): unknown => null) {
  const pieces: number[] = [];
  const pause = async (bytes: number) => void atPause(pieces.push(bytes));
  await compact(log, log.logEndOffset, { ...atOnce, pieceBytes, pause });
  return pieces;
}

describe('the pieces of a pass', () => {
  it.each([
    [1, [72, 72, 72, 72]],
    [144, [144, 144]],
    [145, [216, 72]],
  ])('of %i bytes take a segment as %j, to learn it and to write it', async (size, each) => {
    const { log } = await nine();
    expect(await piecesOf(log, size)).toEqual([each, each, each, each].flat());
  });

  it('are learnt only of what was not compacted before', async () => {
    const { log } = await nine();
    await compact(log, 4);
    const clean = log.segments[0]!.size;
    expect(await piecesOf(log, 1000)).toEqual([288, clean, 288]);
  });

  it.each([
    ['learns', 1, false],
    ['writes', 5, true],
  ])('end at once where the log is cut while it %s', async (_, last, hasBegun) => {
    const observations: LogObservation[] = [];
    const { disk, log } = await nine({ observations });
    disk.synced.length = 0;
    expect(await piecesOf(log, 144, (at) => at === last && log.truncateTo(7))).toHaveLength(last);
    expect(observations.some(({ kind }) => kind === 'log-compacting')).toBe(hasBegun);
    expect([disk.synced, disk.openFiles]).toEqual([[], 3]);
  });

  it('leave their file alone in a directory that was abandoned', async () => {
    const { disk, log } = await nine();
    await piecesOf(log, 144, (at) => at === 5 && log.abandon());
    expect(filesOf(disk, /tmp/)).toBe('0.4.log.tmp');
  });
});

describe('a compacted segment', () => {
  it('has nothing of a file that an earlier pass left', async () => {
    const { disk, log } = await nine();
    disk.open(`${firstCompacted}.tmp`, true).truncate(1000);
    await compact(log);
    expect(disk.bytes(firstCompacted)).toHaveLength(2 * batch.batchHeaderSize);
  });

  it('keeps its files where it is compacted again under the same name', async () => {
    const { disk, log } = await nine();
    await compact(log, 4);
    await compact(log);
    expect(filesOf(disk, /log|index/)).toBe('0.4.index 0.4.log 4.8.index 4.8.log 8.log');
  });

  it('is as old as the newest that it joins, and joins their empty batches', async () => {
    let nowMs = startMs;
    const log = open(new MemoryDisk(), { wallMs: () => nowMs++, settings: { segmentBytes: 100 } });
    filled(log, ['a=1', 'a=2', 'a=3']);
    await compact(log);
    filled(log, ['a=4']);
    log.updateSettings({ ...defaultTopicSettings, cleanupPolicy: 'compact' });
    const { modifiedMs } = log.segments[2]!;
    await compact(log);
    expect(log.segments[0]).toMatchObject({ compactedTo: 3, modifiedMs });
    expect(log.read(0, 1, 4)).toEqual(placeholder(0, 2, 0));
  });

  it('replaces at the next opening what a crash left of others, once that is synced', async () => {
    const { disk, log } = await nine();
    await compact(log);
    for (const kind of ['log', 'index']) disk.open(fileOf(0, kind), true);
    const again = open(disk);
    expect(filesOf(disk, /^0+\.\D/)).toBe('0.index 0.log');
    await again.flush();
    expect(filesOf(disk, /^0+\.\D/)).toBe('');
  });

  it('gets a plain name where an opening cuts it', async () => {
    const { disk, log } = await nine();
    await compact(log);
    disk.open(firstCompacted).truncate(70);
    expect([open(disk).logEndOffset, filesOf(disk, /log$/)]).toEqual([2, '0.log 2.log']);
  });

  it('is not covered by a flush that began before it took its place', async () => {
    const observations: LogObservation[] = [];
    const { disk, log } = await nine({ observations });
    log.append(keyed(['y=9']), 2);
    disk.onSync = (path) => (path === fileOf(8) ? settled() : Promise.resolve());
    observations.length = 0;
    await Promise.all([log.flush(), compact(log, 4)]);
    const flushes = observations.filter(({ kind }) => kind === 'log-flushed');
    expect(flushes).toMatchObject([{ coversCuts: false }, { coversCuts: true }]);
  });

  it('fails the log where the disk is full only once it has taken its place', async () => {
    const { disk, log } = await nine();
    disk.onSync = async (path) => {
      if (path.endsWith('.index.tmp')) disk.failing = { kind: 'sync', code: 'ENOSPC' };
    };
    await expect(compact(log)).rejects.toThrow('ENOSPC');
    expect(log.hasFailed).toBe(true);
  });
});

describe('a pass', () => {
  const horizonsOf = (log: Log, ...offsets: number[]) =>
    offsets.map((offset) => batch.deleteHorizon(log.read(offset, 1, log.logEndOffset)));

  it('keeps no record without a key', async () => {
    const log = written([]);
    log.appendAsFollower(batchOf(['keyless']));
    filled(log, ['a=1', 'b=1']);
    await compact(log);
    expect(values(log)).toEqual(['1:a=1', '2:b=1']);
  });

  it('refuses records that are malformed under a right checksum', async () => {
    const log = written([]);
    const bytes = keyed(['a=1']).with(batch.batchHeaderSize, 0);
    batch.setCrc(bytes);
    log.appendAsFollower(bytes);
    filled(log, ['b=1']);
    await expect(compact(log)).rejects.toMatchObject({ code: 2 });
  });

  it('keeps a producer’s last batch, emptied, until the producer is forgotten', async () => {
    let nowMs = startMs;
    const log = written([], { wallMs: () => nowMs, producerIdExpirationMs: 1 });
    const last = keyed(['a=1'], { producerId: 7, producerEpoch: 0, baseSequence: 0 });
    log.append(last, 0);
    filled(log, ['a=2', 'b=1']);
    await compact(log);
    expect(log.read(0, 1, 1)).toEqual(emptied(last, 0));
    nowMs += 1;
    log.expireProducers();
    filled(log, ['c=1']);
    await compact(log);
    expect(log.read(0, 1, 1)).toEqual(placeholder(0, 1, 0));
  });

  it('lets neither a marker’s key nor an open transaction replace a record', async () => {
    const log = written(['\0\0\0\x01=1', 'a=1', '!', 'a=2', 'b=1']);
    const before = values(log);
    expect(await compact(log)).toBe('done');
    expect(values(log)).toEqual(before);
  });

  it('gives a marker its horizon once, when nothing of its transaction is left', async () => {
    let nowMs = startMs;
    const options = { wallMs: () => nowMs, settings: { deleteRetentionMs: 1000 } };
    const log = written(['a=1', '!', 'a=2', '!', 'b=1', '!'], options);
    for (const text of ['x=1', 'y=1']) {
      filled(log, [text]);
      await compact(log);
      expect(horizonsOf(log, 1, 3)).toEqual([startMs + 1000, null]);
      nowMs += 999;
    }
  });
});
