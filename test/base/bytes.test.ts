import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { AssertionError } from '../../src/base/assert.ts';
import {
  BoundsError,
  ByteReader,
  ByteWriter,
  readInt64,
  writeInt64,
} from '../../src/base/bytes.ts';

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
const fromHex = (text: string): Uint8Array => Uint8Array.from(Buffer.from(text, 'hex'));

function written(write: (writer: ByteWriter) => void): Uint8Array {
  const writer = new ByteWriter(1);
  write(writer);
  return writer.copy();
}

function int64Bytes(value: number): Uint8Array {
  const bytes = new Uint8Array(8);
  writeInt64(new DataView(bytes.buffer), 0, value);
  return bytes;
}

function compactString(reader: ByteReader): string | null {
  const length = reader.unsignedVarint();
  return length === 0 ? null : reader.text(length - 1);
}

describe('ByteWriter', () => {
  it('writes big-endian', () => {
    const bytes = written((w) => {
      w.int8(-2);
      w.int16(-2);
      w.int32(0x01020304);
    });
    expect(hex(bytes)).toBe('fefffe01020304');
    expect(hex(int64Bytes(-1))).toBe('ffffffffffffffff');
    expect(hex(int64Bytes(0x1_0000_0001))).toBe('0000000100000001');
  });

  it('writes varints as protocol buffers do', () => {
    const unsigned = (value: number): string => hex(written((w) => w.unsignedVarint(value)));
    expect([0, 127, 128, 300, 0xffffffff].map(unsigned)).toEqual([
      '00',
      '7f',
      '8001',
      'ac02',
      'ffffffff0f',
    ]);
  });

  it('writes null and text in both forms of strings', () => {
    expect(hex(written((w) => w.string(null)))).toBe('ffff');
    expect(hex(written((w) => w.string('é')))).toBe('0002c3a9');
    expect(hex(written((w) => w.compactString(null)))).toBe('00');
    expect(hex(written((w) => w.compactString('')))).toBe('01');
    expect(hex(written((w) => w.compactString('ab')))).toBe('036162');
  });

  it('makes room for a compact length of two bytes', () => {
    const text = 'x'.repeat(127);
    const bytes = written((w) => w.compactString(text));
    expect(hex(bytes.subarray(0, 3))).toBe('800178');
    expect(compactString(new ByteReader(bytes))).toBe(text);
  });

  it('refuses what an int64 cannot be', () => {
    for (const value of [Number.NaN, 0.5, 2 ** 53, Number.POSITIVE_INFINITY]) {
      expect(() => int64Bytes(value)).toThrow(AssertionError);
    }
  });

  it('refuses a string beyond an int16 of bytes', () => {
    expect(() => written((w) => w.string('é'.repeat(20_000)))).toThrow(AssertionError);
  });

  it('keeps what has been written when it grows, from its start on', () => {
    const writer = new ByteWriter(4);
    writer.int16(1);
    writer.start = writer.position;
    writer.raw(fromHex('0203040506'));
    expect(hex(writer.copy())).toBe('0203040506');
  });
});

describe('ByteReader', () => {
  it('reads what was written', async () => {
    const value = fc.record({
      int16: fc.integer({ min: -32768, max: 32767 }),
      int32: fc.integer(),
      int64: fc.maxSafeInteger(),
      unsigned: fc.nat({ max: 0xffffffff }),
      string: fc.option(fc.string({ unit: 'grapheme' })),
      compact: fc.option(fc.string({ unit: 'grapheme', maxLength: 200 })),
    });
    await fc.assert(
      fc.property(value, (v) => {
        const bytes = written((w) => {
          w.int16(v.int16);
          w.int32(v.int32);
          w.raw(int64Bytes(v.int64));
          w.unsignedVarint(v.unsigned);
          w.string(v.string);
          w.compactString(v.compact);
        });
        const r = new ByteReader(bytes);
        expect({
          int16: r.int16(),
          int32: r.int32(),
          int64: readInt64(bytes, r.take(8)),
          unsigned: r.unsignedVarint(),
          string: r.string(),
          compact: compactString(r),
        }).toEqual(v);
        expect(r.remaining).toBe(0);
      }),
    );
  });

  it('reads a big-endian float64', () => {
    expect(new ByteReader(fromHex('003ff8000000000000').subarray(1)).float64()).toBe(1.5);
  });

  it('saturates integers beyond the safe ones', () => {
    const int64 = (text: string): number => readInt64(fromHex(text), 0);
    expect(int64('7fffffffffffffff')).toBe(Number.MAX_SAFE_INTEGER);
    expect(int64('001fffffffffffff')).toBe(Number.MAX_SAFE_INTEGER);
    expect(int64('0020000000000000')).toBe(Number.MAX_SAFE_INTEGER);
    expect(int64('8000000000000000')).toBe(Number.MIN_SAFE_INTEGER);
    expect(int64('ffe0000000000001')).toBe(Number.MIN_SAFE_INTEGER);
    expect(int64('ffe0000000000000')).toBe(Number.MIN_SAFE_INTEGER);
  });

  it('throws a BoundsError at the end, and for varints that do not end', () => {
    expect(() => new ByteReader(fromHex('0102')).int32()).toThrow(BoundsError);
    expect(() => new ByteReader(fromHex('01020304'), 0, 3).int32()).toThrow(BoundsError);
    expect(() => new ByteReader(fromHex('0005ab')).string()).toThrow(BoundsError);
    expect(() => new ByteReader(fromHex('8080')).unsignedVarint()).toThrow(BoundsError);
    expect(() => new ByteReader(fromHex('808080808001')).unsignedVarint()).toThrow(BoundsError);
    expect(() => new ByteReader(fromHex('fffe61')).string()).toThrow(BoundsError);
  });
});
