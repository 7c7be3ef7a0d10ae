import { describe, expect, it } from 'vitest';
import {
  asCorrupt,
  forEachBatch,
  openRecords,
  readRecords,
} from '../../../src/kafka/records/reader.ts';
import { RecordCursor } from '../../../src/kafka/records/varint.ts';
import { RecordWalk, summarize } from '../../../src/kafka/records/walk.ts';
import { type OddBatch, type OddRecord, oddBatch, oddRecords } from './odd-batches.ts';

const empty = Uint8Array.of();
const one = (record: OddRecord): OddBatch => ({ records: [record] });
const raw = (...bytes: number[]): OddBatch => ({ records: [{}], body: Uint8Array.from(bytes) });
const endless = (count: number): number[] => new Array(count).fill(0x80);

describe('records that are not well-formed', () => {
  it.each<[string, OddBatch]>([
    ['bytes behind the last record', { records: [{}, {}], recordCount: 1 }],
    ['a record ends in the middle', { records: [{}], recordCount: 2 }],
    ['a record reaches beyond its batch', one({ addedLength: 1 })],
    ['a record reaches beyond its batch', one({ addedLength: -7 })],
    ['a record is not as long as it says', one({ key: Uint8Array.of(1), addedLength: -1 })],
    ['a record is not as long as it says', { records: [{ addedLength: 1 }, {}] }],
    ['more headers than bytes', one({ headerCount: -1 })],
    ['more headers than bytes', one({ headerCount: 3, headers: [[empty, null]] })],
    ['a header without a key', one({ headers: [[null, null]] })],
    ['a field reaches beyond its record', raw(12, 0, 0, 0, 6, 1, 0)],
    ['a varint is too long', raw(...endless(5), 0)],
    ['a varint is too long', raw(24, 0, ...endless(10), 0)],
    ['its codec is none that Kafka knows', { records: [{}], attributes: 5 }],
  ])('stop a walk and a reader alike: %s', (message, odd) => {
    const bytes = oddBatch(odd);
    const count = odd.recordCount ?? odd.records.length;
    expect(() => summarize(openRecords(bytes, 0), count, 0)).toThrow(message);
    expect(() => readRecords(bytes)).toThrow(`CORRUPT_MESSAGE: ${message}`);
  });

  it.each<[string, OddBatch]>([
    ['offsets do not rise', one({ offsetDelta: -1 })],
    ['offsets do not rise', one({ offsetDelta: 1 })],
    ['offsets do not rise', { records: [{}, { offsetDelta: 0 }] }],
    ['a record is of no time', one({ timestampDelta: 2 ** 62 })],
  ])('stop a reader: %s', (message, odd) => {
    expect(() => readRecords(oddBatch(odd))).toThrow(`CORRUPT_MESSAGE: ${message}`);
  });

  it('are told from a damaged header, and from errors of our own', () => {
    const bytes = oddBatch(one({})).fill(1, 16, 17);
    expect(() => readRecords(bytes)).toThrow('CORRUPT_MESSAGE: batch magic');
    expect(() => forEachBatch(bytes, () => {})).toThrow('CORRUPT_MESSAGE: batch magic');
    const ours = new TypeError();
    expect(asCorrupt(ours)).toBe(ours);
  });
});

describe('a walk', () => {
  it('tells where the parts of each record stand', () => {
    const headers = [
      [empty, Uint8Array.of(1)],
      [Uint8Array.of(2), null],
    ] as const;
    const bytes = oddRecords([{ timestampDelta: -70, key: empty, headers }, { offsetDelta: 64 }]);
    const walk = new RecordWalk(new RecordCursor(bytes), 2, 1000);
    const seen = [];
    while (walk.next()) {
      const { index, bodyStart, offsetAt, afterOffset, end, timestamp, offsetDelta, hasKey } = walk;
      seen.push([index, bodyStart, offsetAt, afterOffset, end, timestamp, offsetDelta, hasKey]);
    }
    expect(seen).toEqual([
      [0, 1, 4, 5, 14, 930, 0, true],
      [1, 15, 17, 19, 22, 1000, 64, false],
    ]);
  });

  it.each<[OddRecord[], object]>([
    [[{ timestampDelta: -1 }], { minTimestamp: -1, maxTimestamp: -1 }],
    [
      [5, 3, 9, -1, 7].map((timestampDelta) => ({ timestampDelta })),
      { minTimestamp: 3, maxTimestamp: 9 },
    ],
    [[{ key: null }, {}], { lacksKey: true }],
    [[{ offsetDelta: 1 }, {}], { isNumbered: false }],
  ])('sums up %j as %j', (records, expected) => {
    const bytes = oddRecords(records.map((record) => ({ key: empty, ...record })));
    const usual = { minTimestamp: 0, maxTimestamp: 0, lacksKey: false, isNumbered: true };
    expect(summarize(new RecordCursor(bytes), records.length, 0)).toEqual({
      ...usual,
      ...expected,
    });
  });
});
