/**
 * A snapshot of the metadata log in Kafka's format (KIP-630): record batches with offsets from 0.
 * The first is a control batch with the header and the voters, and the last holds the footer.
 */
import { joinBytes } from '../../../base/bytes.ts';
import type { LeaderEpoch, Offset, WallMs } from '../../../base/ids.ts';
import { KafkaError } from '../../protocol/errors.ts';
import { MalformedError } from '../../protocol/malformed.ts';
import * as batch from '../../records/batch.ts';
import { buildBatch } from '../../records/builder.ts';
import { readRecords, type StoredRecord } from '../../records/reader.ts';
import {
  type ControlRecord,
  isSnapshotFooter,
  readSnapshotHeader,
  snapshotFooterRecord,
  snapshotHeaderRecord,
} from '../control-records.ts';

export interface SnapshotId {
  /** The snapshot replaces all records below this offset. */
  readonly endOffset: Offset;
  /** Epoch of the last of them. */
  readonly epoch: LeaderEpoch;
}

export interface SnapshotContent {
  /** Append time of the last record that it replaces. */
  readonly timestampMs: WallMs;
  /** The quorum's records behind the header. */
  readonly control: readonly ControlRecord[];
  /** The encoded metadata records. */
  readonly values: readonly Uint8Array[];
}

export const sameSnapshot = (a: SnapshotId, b: SnapshotId): boolean =>
  a.endOffset === b.endOffset && a.epoch === b.epoch;

export const snapshotFileName = ({ endOffset, epoch }: SnapshotId): string =>
  `${String(endOffset).padStart(20, '0')}-${String(epoch).padStart(10, '0')}.checkpoint`;

export function parseSnapshotFileName(name: string): SnapshotId | null {
  const parts = /^(\d{20})-(\d{10})\.checkpoint$/.exec(name);
  return parts === null ? null : { endOffset: Number(parts[1]), epoch: Number(parts[2]) };
}

/** A batch is closed once its values have this size. */
const batchBytes = 1_048_576;

export function encodeSnapshot({ epoch }: SnapshotId, content: SnapshotContent): Uint8Array {
  const { timestampMs: timestamp } = content;
  const batches: Uint8Array[] = [];
  let baseOffset: Offset = 0;
  const add = (entries: readonly ControlRecord[], control: boolean): void => {
    const records = entries.map(({ key, value }) => ({ timestamp, key, value, headers: [] }));
    batches.push(buildBatch({ records, baseOffset, leaderEpoch: epoch, control }));
    baseOffset += records.length;
  };
  add([snapshotHeaderRecord(timestamp), ...content.control], true);
  let open: ControlRecord[] = [];
  let size = 0;
  for (const [index, value] of content.values.entries()) {
    open.push({ key: null, value });
    size += value.length;
    if (size < batchBytes && index < content.values.length - 1) continue;
    add(open, false);
    open = [];
    size = 0;
  }
  add([snapshotFooterRecord()], true);
  return joinBytes(batches);
}

/** Null if the bytes are damaged or incomplete, or belong to a snapshot of another epoch. */
export function decodeSnapshot(id: SnapshotId, bytes: Uint8Array): SnapshotContent | null {
  try {
    return decode(id, bytes);
  } catch (error) {
    if (error instanceof KafkaError || error instanceof MalformedError) return null;
    throw error;
  }
}

function decode({ epoch }: SnapshotId, bytes: Uint8Array): SnapshotContent | null {
  const control: StoredRecord[] = [];
  const values: Uint8Array[] = [];
  let next: Offset = 0;
  for (let at = 0; at < bytes.length; at += batch.sizeInBytes(bytes, at)) {
    if (batch.verifyBatch(bytes, at) !== null) return null;
    // The checksum covers neither of these.
    if (batch.baseOffset(bytes, at) !== next || batch.leaderEpoch(bytes, at) !== epoch) return null;
    next = batch.lastOffset(bytes, at) + 1;
    for (const record of readRecords(bytes, at)) {
      if (batch.isControl(bytes, at)) control.push(record);
      else if (record.value !== null) values.push(record.value);
    }
  }
  const header = control.shift();
  const footer = control.pop();
  if (header?.offset !== 0 || footer?.offset !== next - 1 || !isSnapshotFooter(footer)) return null;
  const timestampMs = readSnapshotHeader(header);
  return timestampMs === null ? null : { timestampMs, control, values };
}
