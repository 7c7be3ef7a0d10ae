import { describe, expect, it } from 'vitest';
import { crc32c } from '../../../src/base/crc32c.ts';
import type { AbortedTransaction } from '../../../src/kafka/log/aborted-transactions.ts';
import { SparseIndex } from '../../../src/kafka/log/sparse-index.ts';
import { joined } from './logs.ts';

const summary = { size: 400, endOffset: 40, maxTimestamp: 9000, firstTimestamp: 500 };

/** Entries at offsets 10, 20 and 30, each with an abort marker. */
function three(): SparseIndex {
  const index = new SparseIndex();
  for (const at of [10, 20, 30]) {
    index.add(at, at * 10, at * 100);
    index.aborted.add({
      producerId: at,
      firstOffset: at - 5,
      lastOffset: at,
      lastStableOffset: at + 1,
    });
  }
  return index;
}

describe('a sparse index', () => {
  it('comes back from its file, and leads to the last entry before an offset or a time', () => {
    const index = new SparseIndex();
    index.add(1, 1, 1);
    expect(index.load(three().encode(summary), 400)).toEqual(summary);
    expect([9, 10, 29, 30].map((offset) => index.positionOf(offset))).toEqual([0, 100, 200, 300]);
    expect([1000, 1001, 3001].map((time) => index.positionBefore(time))).toEqual([0, 100, 300]);
    index.truncate(300);
    expect([index.length, index.lastPosition, index.lastMaxTimestamp]).toEqual([2, 200, 2000]);
    expect(index.aborted.toNumbers()).toEqual([10, 5, 10, 11, 20, 15, 20, 21, 30, 25, 30, 31]);
  });

  it('is not believed of a segment of another size, or with any byte changed', () => {
    const bytes = three().encode(summary);
    expect(new SparseIndex().load(bytes, 401)).toBeNull();
    for (const [at, byte] of bytes.entries()) {
      expect(new SparseIndex().load(bytes.with(at, byte ^ 1), 400)).toBeNull();
    }
    expect(new SparseIndex().load(new SparseIndex().encode(summary), 400)).toEqual(summary);
  });

  it.each<[string, (bytes: Uint8Array) => Uint8Array]>([
    ['of another version', (bytes) => bytes.with(0, 0x40)],
    ['that ends inside a number', (bytes) => bytes.slice(0, -1)],
    ['that ends inside an aborted transaction', (bytes) => bytes.slice(0, -8)],
    ['that ends inside its entries', (bytes) => bytes.slice(0, -16 * 8)],
  ])('is not believed from a file %s, though its checksum is right', (_, change) => {
    const body = change(three().encode(summary).slice(0, -4));
    const bytes = joined(body, new Uint8Array(4));
    new DataView(bytes.buffer).setUint32(body.length, crc32c(body));
    expect(new SparseIndex().load(bytes, 400)).toBeNull();
  });

  it.each([
    [10, 15, [10], false],
    [10, 16, [10, 20], false],
    [11, 31, [20, 30], false],
    [11, 32, [20, 30], true],
  ])(
    'has in [%i, %i) the aborted of %j; later segments may have more: %s',
    (from, upTo, ids, goesOn) => {
      const found: AbortedTransaction[] = [];
      expect(three().aborted.collect(from, upTo, found)).toBe(goesOn);
      expect(found.map(({ producerId }) => producerId)).toEqual(ids);
    },
  );
});
