/**
 * Takes records out of a batch. What stays keeps its offset, time and place in its producer's
 * sequence: base offset, last offset and sequence of the batch remain, also where no record does.
 */
import type { LeaderEpoch, Offset, WallMs } from '../../../base/ids.ts';
import * as batch from '../../records/batch.ts';
import { compress } from '../../records/compression.ts';
import { openRecords } from '../../records/reader.ts';
import { RecordCursor, varintSize, writeVarint } from '../../records/varint.ts';
import { RecordWalk } from '../../records/walk.ts';

/** What of a record decides whether it stays. The key is a view. */
export interface KeyedRecord {
  readonly key: Uint8Array | null;
  readonly offset: Offset;
  readonly hasValue: boolean;
}

/** Visits the records of a whole batch. Throws a RecordsError where they are not well-formed. */
export function eachKey(
  bytes: Uint8Array,
  position: number,
  visit: (record: KeyedRecord) => void,
): void {
  const cursor = openRecords(bytes, position);
  const baseOffset = batch.baseOffset(bytes, position);
  const walk = new RecordWalk(cursor, batch.recordCount(bytes, position), 0);
  while (walk.next()) visit(keyAt(cursor, walk, baseOffset));
}

function keyAt({ bytes, limit }: RecordCursor, walk: RecordWalk, baseOffset: Offset): KeyedRecord {
  const cursor = new RecordCursor(bytes, walk.afterOffset, limit);
  const key = cursor.nullableBytes(cursor.varint());
  return { key, offset: baseOffset + walk.offsetDelta, hasValue: cursor.varint() >= 0 };
}

/**
 * The batch with the records that stay, as it was where all do; null where none does. `horizon` is
 * asked for where a mark of deletion stays, or the marker of a transaction of which nothing is left
 * (`isSpent`), and stands in the batch from then on. Throws a RecordsError.
 */
export function filterBatch(
  bytes: Uint8Array,
  position: number,
  stays: (record: KeyedRecord) => boolean,
  horizon: () => WallMs,
  isSpent = false,
): Uint8Array | null {
  const cursor = openRecords(bytes, position);
  const baseOffset = batch.baseOffset(bytes, position);
  const baseTimestamp = batch.baseTimestamp(bytes, position);
  const count = batch.recordCount(bytes, position);
  const walk = new RecordWalk(cursor, count, baseTimestamp);
  const kept: Kept[] = [];
  let hasDeletion = isSpent;
  for (let start = cursor.position; walk.next(); start = walk.end) {
    const record = keyAt(cursor, walk, baseOffset);
    if (!stays(record)) continue;
    if (!record.hasValue) hasDeletion = true;
    const { bodyStart, offsetAt, end, timestamp } = walk;
    kept.push({ start, bodyStart, offsetAt, end, timestamp });
  }
  if (kept.length === 0) return null;
  const known = batch.deleteHorizon(bytes, position);
  const base = hasDeletion ? horizon() : baseTimestamp;
  const isMarked = hasDeletion || known !== null;
  if (kept.length === count && base === baseTimestamp && isMarked === (known !== null)) {
    return bytes.subarray(position, position + batch.sizeInBytes(bytes, position));
  }
  const plain =
    base === baseTimestamp ? copied(cursor.bytes, kept) : moved(cursor.bytes, kept, base);
  return rebuilt(bytes, position, plain, kept, base, isMarked);
}

/** Where a record that stays is. */
interface Kept {
  readonly start: number;
  readonly bodyStart: number;
  readonly offsetAt: number;
  readonly end: number;
  readonly timestamp: WallMs;
}

function copied(bytes: Uint8Array, kept: readonly Kept[]): Uint8Array {
  let size = 0;
  for (const { start, end } of kept) size += end - start;
  const target = new Uint8Array(size);
  let at = 0;
  for (const { start, end } of kept) {
    target.set(bytes.subarray(start, end), at);
    at += end - start;
  }
  return target;
}

const furthestMs = Number.MAX_SAFE_INTEGER;

/** The same records with times that count from another base. */
function moved(bytes: Uint8Array, kept: readonly Kept[], base: WallMs): Uint8Array {
  let most = 0;
  // A length takes five bytes at most, a time ten.
  for (const { bodyStart, end } of kept) most += end - bodyStart + 15;
  const target = new Uint8Array(most);
  let at = 0;
  for (const { bodyStart, offsetAt, end, timestamp } of kept) {
    // A time that is further from the base than numbers are exact stays as far as they are.
    const delta = Math.max(-furthestMs, Math.min(timestamp - base, furthestMs));
    at = writeVarint(target, at, 1 + varintSize(delta) + end - offsetAt);
    target[at] = bytes[bodyStart] as number;
    at = writeVarint(target, at + 1, delta);
    target.set(bytes.subarray(offsetAt, end), at);
    at += end - offsetAt;
  }
  return target.subarray(0, at);
}

function rebuilt(
  bytes: Uint8Array,
  position: number,
  plain: Uint8Array,
  kept: readonly Kept[],
  baseTimestamp: WallMs,
  isMarked: boolean,
): Uint8Array {
  const body = compress(batch.compression(bytes, position) ?? 'none', plain);
  const isAppendTime = batch.timestampType(bytes, position) === 'LogAppendTime';
  let maxTimestamp = isAppendTime ? batch.maxTimestamp(bytes, position) : batch.noTimestamp;
  if (!isAppendTime) {
    for (const { timestamp } of kept) maxTimestamp = Math.max(maxTimestamp, timestamp);
  }
  const target = new Uint8Array(batch.batchHeaderSize + body.length);
  const marked = isMarked ? batch.deleteHorizonBit : 0;
  batch.writeHeader(target, {
    ...headerOf(bytes, position),
    sizeInBytes: target.length,
    attributes: (batch.attributes(bytes, position) & 0xff & ~batch.deleteHorizonBit) | marked,
    baseTimestamp,
    maxTimestamp,
    recordCount: kept.length,
  });
  target.set(body, batch.batchHeaderSize);
  batch.setCrc(target);
  return target;
}

/** The batch without its records, for what its header says of its producer. */
export function emptied(bytes: Uint8Array, position: number): Uint8Array {
  return emptyBatch({
    ...headerOf(bytes, position),
    attributes: batch.attributes(bytes, position) & 0xff & ~batch.compressionMask,
    baseTimestamp: batch.baseTimestamp(bytes, position),
    maxTimestamp: batch.maxTimestamp(bytes, position),
  });
}

/** A batch without records that stands for what was at these offsets. */
export function placeholder(from: Offset, end: Offset, leaderEpoch: LeaderEpoch): Uint8Array {
  return emptyBatch({
    baseOffset: from,
    lastOffsetDelta: end - from - 1,
    leaderEpoch,
    attributes: 0,
    baseTimestamp: batch.noTimestamp,
    maxTimestamp: batch.noTimestamp,
    producerId: batch.noProducerId,
    producerEpoch: -1,
    baseSequence: batch.noSequence,
  });
}

export const isPlaceholder = (bytes: Uint8Array, position: number): boolean =>
  batch.recordCount(bytes, position) === 0 && !batch.hasProducerId(bytes, position);

/**
 * What a leader sent to a follower that ends at `end`. Where the leader has compacted, its first
 * batch may stand for what the follower has and for more: the follower takes the rest of it.
 */
export function fromWithinPlaceholder(records: Uint8Array, end: Offset): Uint8Array {
  if (batch.verifyHeader(records, 0, records.length) !== null || !isPlaceholder(records, 0)) {
    return records;
  }
  const last = batch.lastOffset(records);
  if (batch.baseOffset(records) >= end || last < end || !batch.hasValidCrc(records, 0)) {
    return records;
  }
  const taken = records.slice();
  taken.set(placeholder(end, last + 1, batch.leaderEpoch(records)));
  return taken;
}

function emptyBatch(header: Omit<batch.BatchHeader, 'sizeInBytes' | 'recordCount'>): Uint8Array {
  const target = new Uint8Array(batch.batchHeaderSize);
  batch.writeHeader(target, { ...header, sizeInBytes: target.length, recordCount: 0 });
  batch.setCrc(target);
  return target;
}

function headerOf(
  bytes: Uint8Array,
  position: number,
): Pick<
  batch.BatchHeader,
  'baseOffset' | 'lastOffsetDelta' | 'leaderEpoch' | 'producerId' | 'producerEpoch' | 'baseSequence'
> {
  return {
    baseOffset: batch.baseOffset(bytes, position),
    lastOffsetDelta: batch.lastOffsetDelta(bytes, position),
    leaderEpoch: batch.leaderEpoch(bytes, position),
    producerId: batch.producerId(bytes, position),
    producerEpoch: batch.producerEpoch(bytes, position),
    baseSequence: batch.baseSequence(bytes, position),
  };
}
