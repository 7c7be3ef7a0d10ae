/** Opens logs on test disks, makes batches, and reads logs back as lists that tests can compare. */
import { defaultTopicSettings, type TopicSettings } from '../../../src/kafka/config.ts';
import { Log, type LogOptions } from '../../../src/kafka/log/log.ts';
import type { LogObservation } from '../../../src/kafka/observation.ts';
import { KafkaError } from '../../../src/kafka/protocol/errors.ts';
import * as batch from '../../../src/kafka/records/batch.ts';
import { type BatchOptions, buildBatch } from '../../../src/kafka/records/builder.ts';
import { forEachBatch, readRecords } from '../../../src/kafka/records/reader.ts';
import type { MemoryDisk } from './memory-disk.ts';

export const startMs = 1_700_000_000_000;

export const directory = 'data/orders-0';
export const replica = { node: 1, topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 'orders-0' };

export interface TestOptions extends Partial<Omit<LogOptions, 'settings'>> {
  readonly settings?: Partial<TopicSettings>;
  readonly observations?: LogObservation[];
}

export function openLog(disk: MemoryDisk, options: TestOptions = {}): Log {
  const { settings, observations, ...rest } = options;
  return Log.open({
    disk,
    directory,
    cleanShutdown: false,
    wallMs: () => startMs,
    replica,
    observe: (observation) => observations?.push(observation as LogObservation),
    ...rest,
    settings: { ...defaultTopicSettings, ...settings },
  });
}

const utf8 = new TextEncoder();
const text = new TextDecoder();

/** A batch of these values, as a client sends it. */
export function batchOf(values: readonly string[], options: Partial<BatchOptions> = {}) {
  const records = values.map((value) => {
    return { timestamp: startMs, key: null, value: utf8.encode(value), headers: [] };
  });
  return buildBatch({ records, ...options });
}

/** Batches as a leader of `epoch` sends them to a follower, from `baseOffset` on. */
export function replicated(baseOffset: number, leaderEpoch: number, values: readonly string[]) {
  return batchOf(values, { baseOffset, leaderEpoch });
}

export function joined(...parts: readonly Uint8Array[]): Uint8Array {
  const all = new Uint8Array(parts.reduce((size, part) => size + part.length, 0));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}

/** Every record of the log, as `offset:epoch:value`. */
export function contents(log: Log, maxBytes = 1_000_000): string[] {
  const found: string[] = [];
  let from = log.logStartOffset;
  while (from < log.logEndOffset) {
    const bytes = log.read(from, maxBytes, log.logEndOffset);
    if (bytes.length === 0) throw new Error(`nothing at ${from}`);
    forEachBatch(bytes, (all, position) => {
      for (const record of readRecords(all, position)) {
        const value = record.value === null ? '' : text.decode(record.value);
        if (record.offset < from) continue;
        found.push(`${record.offset}:${batch.leaderEpoch(all, position)}:${value}`);
      }
      from = batch.lastOffset(all, position) + 1;
    });
  }
  return found;
}

export function codeOf(work: () => unknown): number | null {
  try {
    work();
  } catch (error) {
    if (error instanceof KafkaError) return error.code;
    throw error;
  }
  return null;
}

/** A batch of records that have nothing but these times. */
export function ofTimes(times: readonly number[], options: Partial<BatchOptions> = {}) {
  const records = times.map((timestamp) => ({ timestamp, key: null, value: null, headers: [] }));
  return buildBatch({ records, ...options });
}

export const fileOf = (offset: number, kind = 'log'): string =>
  `${directory}/${String(offset).padStart(20, '0')}.${kind}`;

/** With files named as `4.log`. */
export const shortened = (words: string): string =>
  words.replaceAll(`${directory}/`, '').replace(/\b0+(?=\d)/g, '');

export const filesOf = (disk: MemoryDisk, named = /./): string =>
  shortened(
    disk
      .list(directory)
      .filter((name) => named.test(name))
      .join(' '),
  );

/** Lets what a log does in the background come to its end. */
export async function settled(): Promise<void> {
  for (let turn = 0; turn < 100; turn++) await Promise.resolve();
}
