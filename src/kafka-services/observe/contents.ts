/**
 * The contents of the records that clients have produced. A small value is kept as text and bytes.
 * A large one is read from its batch on each access. Once a simulated broker has stored that batch,
 * the bytes of its log file take the place of our copy, so a large value costs no further memory.
 */

import { batchHeaderSize, compression, recordCount } from '../../kafka/records/batch.ts';
import { readRecords, type StoredRecord } from '../../kafka/records/reader.ts';
import type { Decode } from '../load/schemas.ts';
import type { RecordContent } from './observed.ts';

export const largeValueBytes = 1_024;
/** The decompressed batches that are kept for the next access. */
const mostOpenBytes = 32 << 20;
/** A retry is looked for among this many earlier batches. */
const mostRecent = 32;

export const noRecords: readonly RecordContent[] = [];
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
const textOf = (bytes: Uint8Array | null): string | null =>
  bytes === null ? null : decoder.decode(bytes);

interface Batch {
  bytes: Uint8Array;
}

/** The contents whose `value` and `valueBytes` are getters, with their batches. */
const batchOf = new WeakMap<RecordContent, Batch>();

/** Like a spread of `content`, but it does not read a large value. */
export const contentWith = <More extends object>(
  content: RecordContent,
  more: More,
): RecordContent & More =>
  batchOf.has(content)
    ? Object.assign(
        Object.defineProperties({} as RecordContent, Object.getOwnPropertyDescriptors(content)),
        more,
      )
    : { ...content, ...more };

/** Keeps all values. Empty for a malformed batch, which the broker rejects. */
export const contentsOf = (batch: Uint8Array): readonly RecordContent[] =>
  recordsIn(batch).map((record) => plainContent(record));

export class Contents {
  readonly #recent: Batch[] = [];
  /** In the order in which they were opened. */
  readonly #open = new Map<Batch, readonly StoredRecord[]>();
  #openBytes = 0;

  /** Empty for a malformed batch. `bytes` may change afterwards. */
  of(bytes: Uint8Array, decode: Decode): readonly RecordContent[] {
    let batch: Batch | undefined;
    return recordsIn(bytes).map((record, nth) => {
      if ((record.value?.length ?? 0) < largeValueBytes) return plainContent(record, decode);
      batch ??= this.#keep(bytes);
      // The schema of a value may be deleted later.
      return this.#largeContent(batch, nth, record, decode, decode('value', record.value!));
    });
  }

  /** `stored` returns bytes that never change. They are used if they have these records. */
  share(records: readonly RecordContent[], stored: () => Uint8Array | null): void {
    const batch = records
      .values()
      .map((one) => batchOf.get(one))
      .find(Boolean);
    const bytes = batch && stored();
    if (!bytes || !haveSameRecords(batch.bytes, bytes)) return;
    this.#close(batch);
    batch.bytes = bytes;
  }

  #keep(bytes: Uint8Array): Batch {
    const retried = this.#recent.findLast((one) => haveSameRecords(one.bytes, bytes));
    if (retried !== undefined) return retried;
    if (this.#recent.push({ bytes: new Uint8Array(bytes) }) > mostRecent) this.#recent.shift();
    return this.#recent.at(-1)!;
  }

  #largeContent(
    batch: Batch,
    nth: number,
    record: StoredRecord,
    decode: Decode,
    decoded: string | null,
  ): RecordContent {
    const { key, headers, keyBytes } = plainContent({ ...record, value: null }, decode);
    const stored = (): Uint8Array => this.#recordsOf(batch)[nth]!.value!;
    const content: RecordContent = {
      key,
      get value() {
        return decoded ?? decoder.decode(stored());
      },
      headers,
      keyBytes,
      get valueBytes() {
        return new Uint8Array(stored());
      },
    };
    batchOf.set(content, batch);
    return content;
  }

  #recordsOf(batch: Batch): readonly StoredRecord[] {
    const known = this.#open.get(batch);
    if (known !== undefined) return known;
    for (const oldest of this.#open.keys()) {
      if (this.#openBytes <= mostOpenBytes) break;
      this.#close(oldest);
    }
    const records = readRecords(batch.bytes);
    this.#open.set(batch, records);
    this.#openBytes += sizeOf(records);
    return records;
  }

  #close(batch: Batch): void {
    this.#openBytes -= sizeOf(this.#open.get(batch) ?? []);
    this.#open.delete(batch);
  }
}

const sizeOf = (records: readonly StoredRecord[]): number =>
  records.reduce((sum, { value }) => sum + (value?.length ?? 0), 0);

/** A broker sets offsets and times in the header, and a client may renew them for a retry. */
const haveSameRecords = (one: Uint8Array, other: Uint8Array): boolean =>
  one.length === other.length &&
  compression(one) === compression(other) &&
  recordCount(one) === recordCount(other) &&
  Buffer.compare(one.subarray(batchHeaderSize), other.subarray(batchHeaderSize)) === 0;

function recordsIn(batch: Uint8Array): readonly StoredRecord[] {
  try {
    return readRecords(batch);
  } catch {
    return [];
  }
}

const plainContent = ({ key, value, headers }: StoredRecord, decode?: Decode): RecordContent => ({
  key: (key && decode?.('key', key)) ?? textOf(key),
  value: (value && decode?.('value', value)) ?? textOf(value),
  headers: Object.fromEntries(headers.map((header) => [header.key, textOf(header.value)])),
  keyBytes: key && new Uint8Array(key),
  valueBytes: value && new Uint8Array(value),
});
