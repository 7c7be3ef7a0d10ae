/**
 * Looking up offsets by time (ListOffsets): segments and the sparse index narrow down, records
 * decide.
 */
import type { LeaderEpoch, Offset, WallMs } from '../../base/ids.ts';
import * as batch from '../records/batch.ts';
import { asCorrupt, openRecords } from '../records/reader.ts';
import { RecordWalk } from '../records/walk.ts';
import type { Segment } from './segment.ts';

export interface TimestampedOffset {
  readonly offset: Offset;
  readonly timestamp: WallMs;
  readonly leaderEpoch: LeaderEpoch;
}

/** The first record in [from, upTo) whose timestamp is `timestamp` or later. */
export function findByTimestamp(
  segments: readonly Segment[],
  timestamp: WallMs,
  from: Offset,
  upTo: Offset,
): TimestampedOffset | null {
  for (const segment of segments) {
    if (segment.baseOffset >= upTo) return null;
    if (segment.maxTimestamp < timestamp || segment.endOffset <= from) continue;
    let found: TimestampedOffset | null = null;
    segment.search(segment.index.positionBefore(timestamp), (bytes, position) => {
      if (batch.baseOffset(bytes, position) >= upTo) return false;
      if (batch.maxTimestamp(bytes, position) < timestamp) return true;
      found = findInBatch(bytes, position, timestamp, from, upTo);
      return found === null;
    });
    if (found !== null) return found;
  }
  return null;
}

/** The first record with the largest timestamp in [from, upTo); null if there is no record. */
export function findMaxTimestamp(
  segments: readonly Segment[],
  from: Offset,
  upTo: Offset,
): TimestampedOffset | null {
  let largest: WallMs = -1;
  for (const segment of segments) {
    if (segment.baseOffset >= upTo) break;
    if (segment.endOffset <= from) continue;
    largest = Math.max(largest, maxTimestampIn(segment, from, upTo));
  }
  return findByTimestamp(segments, largest, from, upTo);
}

function maxTimestampIn(segment: Segment, from: Offset, upTo: Offset): WallMs {
  if (segment.baseOffset >= from && segment.endOffset <= upTo) return segment.maxTimestamp;
  let largest: WallMs = -1;
  segment.search(segment.positionOf(from), (bytes, position) => {
    if (batch.baseOffset(bytes, position) >= upTo) return false;
    // The log may start inside a batch, and its largest time be that of a record before the start.
    const isWhole =
      batch.baseOffset(bytes, position) >= from && batch.lastOffset(bytes, position) < upTo;
    if (isWhole) largest = Math.max(largest, batch.newestTimestamp(bytes, position));
    else {
      for (const { timestamp } of recordsIn(bytes, position, from, upTo)) {
        largest = Math.max(largest, timestamp);
      }
    }
    return true;
  });
  return largest;
}

function findInBatch(
  bytes: Uint8Array,
  position: number,
  timestamp: WallMs,
  from: Offset,
  upTo: Offset,
): TimestampedOffset | null {
  for (const record of recordsIn(bytes, position, from, upTo)) {
    if (record.timestamp >= timestamp) return record;
  }
  return null;
}

/** Records of a batch in [from, upTo). Throws KafkaError CORRUPT_MESSAGE where it is damaged. */
function* recordsIn(
  bytes: Uint8Array,
  position: number,
  from: Offset,
  upTo: Offset,
): Generator<TimestampedOffset> {
  const baseOffset = batch.baseOffset(bytes, position);
  const isAppendTime = batch.timestampType(bytes, position) === 'LogAppendTime';
  const leaderEpoch = batch.leaderEpoch(bytes, position);
  try {
    const walk = new RecordWalk(
      openRecords(bytes, position),
      batch.recordCount(bytes, position),
      batch.baseTimestamp(bytes, position),
    );
    while (walk.next()) {
      const offset = baseOffset + walk.offsetDelta;
      const timestamp = isAppendTime ? batch.maxTimestamp(bytes, position) : walk.timestamp;
      if (offset >= from && offset < upTo) yield { offset, timestamp, leaderEpoch };
    }
  } catch (error) {
    throw asCorrupt(error);
  }
}
