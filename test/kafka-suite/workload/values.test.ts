import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  changedPart,
  contentOf,
  decodeValue,
  encodeValue,
} from '../../../src/kafka-suite/workload/values.ts';

describe('values', () => {
  it('come back as they went, at the size that was asked for', async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 0, max: 9_999_999_999 }),
        fc.integer({ min: 10, max: 200 }),
        (value, size) => {
          const bytes = encodeValue(value, size);
          expect(bytes).toHaveLength(size);
          expect(decodeValue(bytes)).toBe(value);
        },
      ),
    );
  });

  it('foreign bytes are no values', () => {
    expect(decodeValue(null)).toBe(-1);
    expect(decodeValue(new Uint8Array(3))).toBe(-1);
    expect(decodeValue(new TextEncoder().encode('hello world'))).toBe(-1);
  });
});

describe('a record that is read', () => {
  const key = new TextEncoder().encode('p1-7');
  const sent = { key: 'p1-7', value: 42 };
  const shapes = [
    { valueBytes: 10, headers: 0 },
    { valueBytes: 80, headers: 3 },
    { valueBytes: -1, headers: 0 },
    { valueBytes: -1, headers: 2 },
  ];

  it.each(shapes)('is what was sent: $valueBytes bytes, $headers headers', (shape) => {
    const { value, headers = [] } = contentOf(42, shape);
    expect(changedPart({ key, value, headers }, sent, shape)).toBeNull();
    expect(changedPart({ key: null, value, headers }, sent, shape)).toBe('key');
    expect(changedPart({ key, value: key, headers }, sent, shape)).toBe('value');
    const more = [...headers, { key: 'more', value: null }];
    expect(changedPart({ key, value, headers: more }, sent, shape)).toBe('headers');
    const other = headers.map((header) => ({ ...header, value: key }));
    if (other.length > 0)
      expect(changedPart({ key, value, headers: other }, sent, shape)).toBe('headers');
  });
});
