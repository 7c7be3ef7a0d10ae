/** How `bad-record` changes a record of the load. */
import type { Micros, Offset } from '../../base/ids.ts';
import type { EncodedRecord } from './encoded-record.ts';

export const badContents = [
  'duplicate',
  'unparsable',
  'null-value',
  'null-key',
  'unknown-schema',
  'too-large',
] as const;

export type BadContent = (typeof badContents)[number];

/** An active fault. */
export interface BadRecords {
  readonly topic: string | undefined;
  readonly content: BadContent;
  left: number;
}

export interface SpoiledRecord {
  readonly topic: string;
  readonly content: BadContent;
  readonly original: EncodedRecord;
  readonly sent: EncodedRecord;
  readonly atUs: Micros;
  /** -1 until the broker reports it. */
  offset: Offset;
}

export interface Spoiling {
  readonly active: ReadonlySet<BadRecords>;
  readonly spoiled: SpoiledRecord[];
  now(): Micros;
  largestBatch(topic: string): number;
}

/** Applies the oldest active fault that changes this record. Null if there is none. */
export function spoil(
  spoiling: Spoiling,
  topic: string,
  original: EncodedRecord,
): SpoiledRecord | null {
  for (const fault of spoiling.active) {
    if (fault.left === 0 || (fault.topic ?? topic) !== topic) continue;
    const { content } = fault;
    const change = changeOf(content, original, spoiling.largestBatch(topic));
    if (change === null) continue;
    fault.left--;
    const sent = { ...original, ...change };
    const spoiled = { topic, content, original, sent, atUs: spoiling.now(), offset: -1 };
    spoiling.spoiled.push(spoiled);
    return spoiled;
  }
  return null;
}

/** The Confluent wire format, with the largest schema id. */
const unknownSchema = Uint8Array.of(0, 0x7f, 0xff, 0xff, 0xff);
/** Invalid as UTF-8 and JSON, and an unterminated varint in Avro and Protobuf. */
const garbage = Uint8Array.of(0xff, 0xff, 0xff);
/** Upper bounds for the framing of a batch with one record, and of a header. */
const batchOverhead = 96;
const headerOverhead = 10;

function changeOf(
  content: BadContent,
  record: EncodedRecord,
  largestBatch: number,
): Partial<EncodedRecord> | null {
  const { key, headers } = record;
  const value = record.value ?? new Uint8Array(0);
  const dataAt = value[0] === 0 ? unknownSchema.length : 0;
  switch (content) {
    case 'duplicate':
      return {};
    case 'null-key':
      return key === null ? null : { key: null };
    case 'null-value':
      return record.value === null ? null : { value: null };
    case 'unparsable':
      return { value: Buffer.concat([value.subarray(0, dataAt), garbage]) };
    case 'unknown-schema':
      return { value: Buffer.concat([unknownSchema, value.subarray(dataAt)]) };
    case 'too-large': {
      let room = largestBatch - batchOverhead - (key?.length ?? 0) - value.length;
      for (const one of headers)
        room -= headerOverhead + Buffer.byteLength(one.key) + (one.value?.length ?? 0);
      return room > 0 ? { value: padded(value, room) } : null;
    }
  }
}

/** A JSON object gets a field, so that it stays large when it is parsed and serialized again. */
function padded(value: Uint8Array, extra: number): Uint8Array {
  const length = extra - '"padding":"",'.length;
  if (length < 0 || !/^\{\s*"/.test(Buffer.from(value).toString()))
    return Buffer.concat([value, Buffer.alloc(extra, ' ')]);
  return Buffer.concat([Buffer.from(`{"padding":"${'x'.repeat(length)}",`), value.subarray(1)]);
}
