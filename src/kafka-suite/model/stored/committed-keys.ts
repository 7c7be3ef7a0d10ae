/**
 * The committed records of a partition that is compacted, as they stood in files before any were
 * taken away: what a compaction may do follows from them, whatever the nodes say.
 */
import { crc32c } from '../../../base/crc32c.ts';
import type { Micros, Offset, ProducerId, WallMs } from '../../../base/ids.ts';
import * as batch from '../../../kafka/records/batch.ts';
import { readEndMarker } from '../../../kafka/records/control.ts';
import { readRecords, type StoredRecord } from '../../../kafka/records/reader.ts';

export interface CommittedRecord {
  readonly offset: Offset;
  readonly key: string;
  readonly timestamp: WallMs;
  /** Null of a mark of deletion. */
  readonly value: number | null;
}

const text = new TextDecoder('latin1');
const noKey = new Uint8Array(0);

/** A value as its checksum. */
export function recordFact({ offset, key, timestamp, value }: StoredRecord): CommittedRecord {
  const checksum = value === null ? null : crc32c(value);
  return { offset, key: text.decode(key ?? noKey), timestamp, value: checksum };
}

export class CommittedKeys {
  /** Rising, but for those of transactions that were committed since it was put in order. */
  #records: CommittedRecord[] = [];
  #isOrdered = true;
  readonly #newest = new Map<string, Offset>();
  readonly #gone = new Map<Offset, Micros>();
  readonly #aborted = new Set<Offset>();
  /** Of transactions whose marker has not been met. */
  readonly #open = new Map<ProducerId, CommittedRecord[]>();
  /** All that is replicated below is known. */
  end: Offset = 0;

  /** Takes in what is new in a batch that is replicated, and not compacted. */
  learn(bytes: Uint8Array, position: number): void {
    if (batch.baseOffset(bytes, position) < this.end) return;
    this.end = batch.lastOffset(bytes, position) + 1;
    const producer = batch.producerId(bytes, position);
    if (batch.isControl(bytes, position)) {
      this.decide(bytes, position);
      return;
    }
    // Without a key, from before the topic was compacted, a record is owed no place in it.
    const keyed = readRecords(bytes, position).filter(({ key }) => key !== null);
    const records = keyed.map(recordFact);
    if (!batch.isTransactional(bytes, position)) {
      for (const record of records) this.#add(record);
      return;
    }
    this.#open.set(producer, [...(this.#open.get(producer) ?? []), ...records]);
  }

  /** By the next marker of a producer, replicated or not: its coordinator never takes one back. */
  decide(bytes: Uint8Array, position: number): void {
    const producer = batch.producerId(bytes, position);
    const isCommitted = readEndMarker(bytes, position)?.type === 'commit';
    for (const record of this.#open.get(producer) ?? []) {
      if (isCommitted) this.#add(record);
      else this.#aborted.add(record.offset);
    }
    this.#open.delete(producer);
  }

  #add(record: CommittedRecord): void {
    const { key, offset } = record;
    if (offset < (this.#records.at(-1)?.offset ?? 0)) this.#isOrdered = false;
    this.#records.push(record);
    this.#newest.set(key, Math.max(offset, this.#newest.get(key) ?? 0));
  }

  between(from: Offset, to: Offset): readonly CommittedRecord[] {
    if (!this.#isOrdered) this.#records.sort((a, b) => a.offset - b.offset);
    this.#isOrdered = true;
    const first = this.#records.findIndex(({ offset }) => offset >= from);
    const behind = this.#records.findIndex(({ offset }) => offset >= to);
    return first < 0 ? [] : this.#records.slice(first, behind < 0 ? undefined : behind);
  }

  /** Whether a later record has its key. */
  isReplaced({ key, offset }: CommittedRecord): boolean {
    return (this.#newest.get(key) ?? -1) > offset;
  }

  isAborted(offset: Offset): boolean {
    return this.#aborted.has(offset);
  }

  /** Whether compaction had removed it from some replica by then. */
  isGone(offset: Offset, atUs: Micros = Infinity): boolean {
    const goneUs = this.#gone.get(offset);
    return goneUs !== undefined && goneUs <= atUs;
  }

  goes(offset: Offset, atUs: Micros): void {
    if (!this.#gone.has(offset)) this.#gone.set(offset, atUs);
  }
}
