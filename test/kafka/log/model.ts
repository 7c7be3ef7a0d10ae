/**
 * A partition's log as a list of records, for what the real one must be after whatever happens to
 * it. Compaction never comes above what `compactedTo` says, and cuts never below it.
 */
import type { Log } from '../../../src/kafka/log/log.ts';
import * as batch from '../../../src/kafka/records/batch.ts';
import { buildBatch } from '../../../src/kafka/records/builder.ts';
import { forEachBatch, readRecords } from '../../../src/kafka/records/reader.ts';
import { startMs } from './logs.ts';

export interface ModelRecord {
  readonly offset: number;
  readonly epoch: number;
  readonly key: string;
  /** Null: the key is deleted. */
  readonly value: string | null;
}

export interface ModelBatch {
  readonly base: number;
  readonly epoch: number;
}

const utf8 = new TextEncoder();
const text = new TextDecoder();

export const told = ({ offset, epoch, key, value }: ModelRecord): string =>
  `${offset}:${epoch}:${key}=${value ?? ''}`;

export class LogModel {
  records: ModelRecord[] = [];
  batches: ModelBatch[] = [];
  start = 0;
  end = 0;
  epoch = 0;
  compactedTo = 0;
  #written = 0;

  /** Appends records of these keys, each third of them a deletion; answers their batch. */
  append(keys: readonly number[], newEpoch: boolean): Uint8Array {
    if (newEpoch) this.epoch += 1;
    this.batches.push({ base: this.end, epoch: this.epoch });
    const records = keys.map((number): ModelRecord => {
      const id = this.#written++;
      const value = id % 3 === 2 ? null : `w${id}`;
      return { offset: this.end++, epoch: this.epoch, key: `k${number}`, value };
    });
    this.records.push(...records);
    return buildBatch({
      records: records.map(({ key, value }) => ({
        timestamp: startMs,
        key: utf8.encode(key),
        value: value === null ? null : utf8.encode(value),
        headers: [],
      })),
    });
  }

  /** A batch goes as a whole. */
  truncate(offset: number): void {
    if (offset >= this.end) return;
    const cut = this.batches.findLast(({ base }) => base <= offset)?.base ?? 0;
    this.batches = this.batches.filter(({ base }) => base < cut);
    this.records = this.records.filter((record) => record.offset < cut);
    this.end = cut;
    this.start = Math.min(this.start, cut);
  }

  deleteBelow(offset: number): void {
    this.start = Math.max(this.start, offset);
    this.records = this.records.filter((record) => record.offset >= this.start);
  }

  /** Of each key below `to` the newest record. */
  compact(to: number): void {
    const newest = this.newestBelow(to);
    this.records = this.records.filter(
      ({ key, offset }) => offset >= to || newest.get(key) === offset,
    );
    this.compactedTo = Math.max(this.compactedTo, to);
  }

  newestBelow(to: number): ReadonlyMap<string, number> {
    const below = this.records.filter(({ offset }) => offset < to);
    return new Map(below.map(({ key, offset }) => [key, offset]));
  }

  /** Where the next epoch starts, whatever of it is left. */
  endOfEpoch(epoch: number): number {
    return this.batches.find((later) => later.epoch > epoch)?.base ?? this.end;
  }

  /** The log is what the real one is: nobody could say before what a power loss leaves. */
  adopt(log: Log): void {
    const { records, batches } = read(log);
    this.records = records;
    this.batches = batches;
    this.start = log.logStartOffset;
    this.end = log.logEndOffset;
  }

  /** An offset, from `least` on. */
  at(part: number, least = 0): number {
    return Math.max(least, Math.floor((this.end * part) / 10));
  }
}

/** All that can be read of a log. */
export function read(log: Log): { records: ModelRecord[]; batches: ModelBatch[] } {
  const records: ModelRecord[] = [];
  const batches: ModelBatch[] = [];
  for (let from = log.logStartOffset; from < log.logEndOffset;) {
    const bytes = log.read(from, 300, log.logEndOffset);
    if (bytes.length === 0) throw new Error(`nothing at ${from}`);
    forEachBatch(bytes, (all, position) => {
      const epoch = batch.leaderEpoch(all, position);
      batches.push({ base: batch.baseOffset(all, position), epoch });
      for (const { offset, key, value } of readRecords(all, position)) {
        if (offset < log.logStartOffset) continue;
        const said = value === null ? null : text.decode(value);
        records.push({ offset, epoch, key: text.decode(key ?? undefined), value: said });
      }
      from = batch.lastOffset(all, position) + 1;
    });
  }
  return { records, batches };
}
