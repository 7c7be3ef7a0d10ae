/** Logs of compacted topics, filled with keyed records, and their compaction. */
import type { TopicSettings } from '../../../src/kafka/config.ts';
import type { Pace } from '../../../src/kafka/log/compaction/pass.ts';
import type { Log } from '../../../src/kafka/log/log.ts';
import * as batch from '../../../src/kafka/records/batch.ts';
import { type BatchOptions, buildBatch } from '../../../src/kafka/records/builder.ts';
import { buildEndMarker } from '../../../src/kafka/records/control.ts';
import { contents, openLog, startMs, type TestOptions } from './logs.ts';
import { MemoryDisk } from './memory-disk.ts';

export const utf8 = new TextEncoder();

/** `a=1`: a record of key a; `a=`: a mark of its deletion. */
export function keyed(texts: readonly string[], options: Partial<BatchOptions> = {}): Uint8Array {
  const records = texts.map((text) => {
    const [key = '', value = ''] = text.split('=');
    const bytes = value === '' ? null : utf8.encode(text);
    return { timestamp: startMs, key: utf8.encode(key), value: bytes, headers: [] };
  });
  return buildBatch({ records, ...options });
}

export const atOnce: Pace = { keyBytes: 1e6, pieceBytes: 1e6, pause: () => Promise.resolve() };

const compacted: Partial<TopicSettings> = {
  cleanupPolicy: 'compact',
  segmentBytes: 300,
  minCleanableDirtyRatio: 0,
};

export function open(disk: MemoryDisk, options: TestOptions = {}): Log {
  return openLog(disk, { ...options, settings: { ...compacted, ...options.settings } });
}

export async function compact(
  log: Log,
  highWatermark = log.logEndOffset,
  pace = atOnce,
): Promise<string> {
  const dirt = log.compaction.findDirt(highWatermark);
  if (dirt === null) return 'clean';
  return (await log.compaction.compact(dirt, pace)).outcome;
}

/** Of a log whose last segment takes no part: one more record than is looked at. */
export const values = (log: Log): string[] =>
  contents(log).map((text) => text.replace(/:\d+:/, ':'));

export function filled(
  log: Log,
  texts: readonly string[],
  options: Partial<BatchOptions> = {},
): void {
  for (const text of texts) log.append(keyed([text], options), 0);
}

/** Each batch in a segment of its own, by producer 7; `!` commits, `-` aborts. */
export function written(texts: readonly string[], options: TestOptions = {}): Log {
  const log = open(new MemoryDisk(), {
    ...options,
    settings: { segmentIndexBytes: 4, deleteRetentionMs: 0, ...options.settings },
  });
  let baseSequence = 0;
  for (const text of texts) {
    const isMarker = text === '!' || text === '-';
    const type = text === '!' ? 'commit' : 'abort';
    const bytes = isMarker
      ? buildEndMarker(7, 0, { type, coordinatorEpoch: 0, timestamp: startMs })
      : keyed([text], { producerId: 7, producerEpoch: 0, baseSequence, transactional: true });
    if (!isMarker) baseSequence += 1;
    batch.setBaseOffset(bytes, 0, log.logEndOffset);
    batch.setLeaderEpoch(bytes, 0, 0);
    log.appendAsFollower(bytes);
  }
  return log;
}

/** Two segments of four batches, of 72 bytes each, and one more that grows. */
export async function nine(options: TestOptions = {}) {
  const disk = new MemoryDisk();
  const log = open(disk, options);
  for (const [at, key] of [...'aaaabbcaz'].entries())
    log.append(keyed([`${key}=${at}`]), at < 2 ? 1 : 2);
  await log.flush();
  return { disk, log };
}
