import { createRequire } from 'node:module';
import { gunzipSync, gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { crc32c } from '../../../src/base/crc32c.ts';
import { type Compression, compressions } from '../../../src/kafka/records/batch.ts';
import { buildBatch } from '../../../src/kafka/records/builder.ts';
import { compress, decompress } from '../../../src/kafka/records/compression.ts';
import { decompressLz4 } from '../../../src/kafka/records/lz4.ts';
import { readRecords } from '../../../src/kafka/records/reader.ts';
import { maxUnpackedBytes, TooLargeError } from '../../../src/kafka/records/unpacked-bytes.ts';
import { RecordsError } from '../../../src/kafka/records/varint.ts';
import { decompressZstd } from '../../../src/kafka/records/zstd.ts';
import { cases } from '../../seed.ts';

const require = createRequire(import.meta.url);
const codecs = compressions.filter((codec) => codec !== 'none');

/**
 * Text-like bytes: words of a small vocabulary, so that matches are near and far and cross blocks.
 */
function wordy(length: number): Uint8Array {
  const bytes = new Uint8Array(length);
  let state = 7;
  const next = (n: number): number => {
    state = (Math.imul(state, 1_103_515_245) + 12_345) >>> 0;
    return (state >>> 16) % n;
  };
  const vocabulary = Array.from({ length: 40 }, () =>
    Uint8Array.from({ length: 3 + next(9) }, () => 97 + next(26)),
  );
  for (let at = 0; at < length;) {
    const word = vocabulary[next(40)] as Uint8Array;
    bytes.set(word.subarray(0, length - at), at);
    at += word.length;
  }
  return bytes;
}

const hex = (text: string): Uint8Array => Uint8Array.from(Buffer.from(text, 'hex'));

describe.each(codecs)('%s', (codec: Compression) => {
  it('gives back what was packed, of any size', () => {
    for (const length of [0, 1, 12, 13, 1000, 65_535, 65_536, 65_537, 200_000]) {
      const bytes = wordy(length);
      const packed = compress(codec, bytes);
      expect(crc32c(decompress(codec, packed))).toBe(crc32c(bytes));
      if (length > 1000) expect(packed.length).toBeLessThan(length);
    }
  });

  it('gives back bytes without any pattern', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 2000 }), (bytes) => {
        expect(decompress(codec, compress(codec, bytes))).toEqual(bytes);
      }),
      { numRuns: cases(30) },
    );
  });

  it('carries the records of a batch', () => {
    const records = Array.from({ length: 50 }, (_, index) => ({
      timestamp: 1000 + index,
      key: null,
      value: wordy(100 + index),
      headers: [],
    }));
    const built = buildBatch({ records, compression: codec });
    const expected = records.map((record, offset) => ({ ...record, offset }));
    expect(readRecords(built)).toEqual(expected);
  });

  it('packs the same, whatever it packed before', () => {
    const contents = [wordy(700), wordy(90_000), Uint8Array.of(), wordy(4_000)];
    const packed = contents.map((content) => compress(codec, content));
    expect(contents.map((content) => compress(codec, content))).toEqual(packed);
    expect(contents.toReversed().map((content) => compress(codec, content))).toEqual(
      packed.toReversed(),
    );
  });

  it('answers damage with an error, not with a hang or a crash', () => {
    const packed = compress(codec, wordy(500));
    for (let index = 0; index < packed.length; index++) {
      const damaged = packed.slice();
      damaged[index] = (damaged[index] as number) ^ 0x41;
      try {
        decompress(codec, damaged);
      } catch (error) {
        expect(error).toBeInstanceOf(RecordsError);
      }
    }
    expect(() => decompress(codec, packed.subarray(0, 9))).toThrow(RecordsError);
  });
});

describe('what others write is read', () => {
  it('gzip of zlib, and zlib reads ours', () => {
    const bytes = wordy(5000);
    expect(crc32c(decompress('gzip', gzipSync(bytes)))).toBe(crc32c(bytes));
    expect(crc32c(gunzipSync(compress('gzip', bytes)))).toBe(crc32c(bytes));
  });

  it('raw snappy, as C clients send it', () => {
    const bytes = wordy(5000);
    const raw: Uint8Array = require('snappyjs').compress(bytes);
    expect(crc32c(decompress('snappy', raw))).toBe(crc32c(bytes));
  });

  it('lz4 frames with dependent blocks and with checksums', () => {
    const bytes = wordy(150_000);
    expect(crc32c(decompress('lz4', require('lz4js').compress(bytes)))).toBe(crc32c(bytes));
    // One stored block of `hi` with a block checksum and a content checksum, which are skipped.
    const frame = hex('04224d1874407d02000080686900112233' + '0000000055667788');
    expect(Buffer.from(decompress('lz4', frame.slice(0, 21))).toString()).toBe('hi');
  });

  it('lz4 frames of ours by lz4js, though their blocks stand alone', () => {
    const bytes = wordy(150_000);
    const theirs: Uint8Array = require('lz4js').decompress(compress('lz4', bytes));
    expect(crc32c(theirs)).toBe(crc32c(bytes));
  });
});

/** The same frame as a streaming writer leaves it: with a window and without a content size. */
function unsized(frame: Uint8Array): Uint8Array {
  const descriptor = frame[4] as number;
  const isSingleSegment = (descriptor & 0x20) !== 0;
  const sizeWidth = [isSingleSegment ? 1 : 0, 2, 4, 8][descriptor >>> 6] as number;
  const behind = frame.subarray(5 + (isSingleSegment ? 0 : 1) + sizeWidth);
  const window = 0x60;
  return joined(frame.subarray(0, 4), Uint8Array.of(descriptor & 4, window), behind);
}

const joined = (...parts: Uint8Array[]): Uint8Array => new Uint8Array(Buffer.concat(parts));
const skippable = hex('5a2a4d18' + '03000000' + 'aabbcc');

/** What a stream of each codec may be made of: pieces that give `content` each. */
const pieces: Record<string, (content: Uint8Array) => Uint8Array> = {
  'gzip of ours': (content) => compress('gzip', content),
  'gzip of zlib': (content) => new Uint8Array(gzipSync(content, { level: 9 })),
  'gzip, stored': (content) => new Uint8Array(gzipSync(content, { level: 0 })),
  'zstd with its size': (content) => compress('zstd', content),
  'zstd without its size': (content) => unsized(compress('zstd', content)),
  'zstd behind a skippable frame': (content) => joined(skippable, compress('zstd', content)),
  'zstd before a skippable frame': (content) => joined(compress('zstd', content), skippable),
  'snappy with framing': (content) => compress('snappy', content),
};

describe('streams of several pieces', () => {
  const contents = fc.oneof(
    fc.uint8Array({ maxLength: 300 }),
    fc.integer({ min: 0, max: 200_000 }).map(wordy),
  );
  it.each(['gzip', 'zstd', 'snappy'] as const)(
    'of %s give all of them, in order',
    async (codec) => {
      const names = Object.keys(pieces).filter((name) => name.startsWith(codec));
      const piece = fc.tuple(fc.constantFrom(...names), contents);
      await fc.assert(
        fc.property(fc.array(piece, { minLength: 1, maxLength: 5 }), (stream) => {
          const packed = stream.map(([name, content]) => pieces[name]!(content));
          const expected = joined(...stream.map(([, content]) => content));
          expect(crc32c(decompress(codec, joined(...packed)))).toBe(crc32c(expected));
        }),
        { numRuns: cases(40) },
      );
    },
  );

  it('of gzip are held to the checksum of each', () => {
    const [first, second] = [compress('gzip', wordy(500)), compress('gzip', wordy(300))];
    const wrong = joined(first, second);
    wrong[first.length - 8]! ^= 1;
    expect(() => decompress('gzip', wrong)).toThrow(RecordsError);
  });
});

describe('a small piece that would give more than a batch may hold', () => {
  const mebibyte = 1_048_576;
  const megabytes = (count: number): Uint8Array => new Uint8Array(count * 1_000_000);
  const bombs: [Compression, () => Uint8Array][] = [
    ['gzip', () => new Uint8Array(gzipSync(megabytes(100), { level: 9 }))],
    // Several members, none of them too large.
    [
      'gzip',
      () => joined(...Array.from({ length: 9 }, () => new Uint8Array(gzipSync(megabytes(9))))),
    ],
    ['lz4', () => compress('lz4', megabytes(68))],
    ['zstd', () => compress('zstd', megabytes(68))],
    ['zstd', () => unsized(compress('zstd', megabytes(68)))],
    // Blocks of 128 KiB each that are one byte, repeated.
    ['zstd', () => joined(hex('28b52ffd' + '0060'), ...runs(1000), hex('010000'))],
    // A length that nothing behind it bears out.
    ['snappy', () => hex('ffffffff0f' + '00')],
    ['zstd', () => hex('28b52ffd' + 'e0' + '00000000ff000000' + '010000')],
  ];
  const runs = (count: number): Uint8Array[] =>
    Array.from({ length: count }, () => hex('02001055').fill(0x02, 0, 1));

  it.each(bombs)('of %s is refused', (codec, make) => {
    const packed = make();
    expect(maxUnpackedBytes(packed.length)).toBe(64 * mebibyte);
    expect(() => decompress(codec, packed)).toThrow(RecordsError);
  });

  it('is told from damage', () => {
    expect(() => decompress('gzip', gzipSync(megabytes(68)))).toThrow(TooLargeError);
    expect(() => decompress('lz4', compress('lz4', megabytes(68)))).toThrow(TooLargeError);
    expect(() => decompress('zstd', compress('zstd', megabytes(68)))).toThrow(TooLargeError);
    expect(() => decompress('zstd', unsized(compress('zstd', megabytes(68))))).toThrow(
      TooLargeError,
    );
  });

  it('may have four times its own size where that is more', () => {
    expect(maxUnpackedBytes(100 * mebibyte)).toBe(400 * mebibyte);
  });
});

it('snappy lengths and distances beyond their bounds are damage, not work', () => {
  // A literal of −2^31 bytes, a copy from before the start, one longer than the content.
  for (const block of ['10fc00000080', '0400610500', '04006101ff', '040061fe0100']) {
    expect(() => decompress('snappy', hex(block))).toThrow(RecordsError);
  }
});

it('packed bytes never change, or digests of trials would', () => {
  const sums = codecs.map((codec) => [codec, crc32c(compress(codec, wordy(70_000)))]);
  expect(Object.fromEntries(sums)).toMatchInlineSnapshot(`
    {
      "gzip": 536331311,
      "lz4": 62382162,
      "snappy": 3610733677,
      "zstd": 3413826940,
    }
  `);
});

it('an lz4 frame of another version than 1 is refused', () => {
  for (const version of [0, 2, 3]) {
    const frame = compress('lz4', wordy(100));
    frame[4] = ((frame[4] as number) & 0x3f) | (version << 6);
    expect(() => decompress('lz4', frame)).toThrow(RecordsError);
  }
});

describe('frames that are written byte by byte', () => {
  const bytesOf = (text: string): Uint8Array => hex(text.replaceAll(' ', ''));
  const lz4 = '04224d18 604082';
  const xerial = '82534e4150505900 00000001 00000001';
  const zstd = '28b52ffd';

  it.each<[Compression, string, string]>([
    ['none', '61', 'a'],
    ['lz4', `04224d18 6840 0100000000000000 00 01000080 61 00000000`, 'a'],
    ['lz4', `${lz4} 01000080 61 03000000 000100 00000000`, 'aaaaa'],
    ['lz4', `${lz4} 06000000 1f610100ff01 00000000`, 'a'.repeat(276)],
    ['snappy', '01 f000 61', 'a'],
    ['snappy', '01 fc00000000 61', 'a'],
    ['snappy', `3c ec ${'61'.repeat(60)}`, 'a'.repeat(60)],
    ['snappy', '04 046162 0702000000', 'abab'],
    ['snappy', `${xerial} 00000003 010061 ${xerial}`, 'a'],
    ['zstd', `${zstd} 2003 1b0000 61`, 'aaa'],
    ['zstd', `${zstd} 210001 090000 61`, 'a'],
    ['zstd', `${zstd} 2400 010000 99e9d851 ${zstd} 2001 090000 61`, 'a'],
    ['zstd', '502a4d18 00000000', ''],
  ])('of %s are read: %s', (codec, frame, content) => {
    expect(Buffer.from(decompress(codec, bytesOf(frame))).toString()).toBe(content);
  });

  it.each<[Compression, string, string]>([
    ['lz4', 'magic', '04224d19 604082 00000000'],
    ['lz4', 'descriptor', '04224d18 614082 00000000'],
    ['lz4', 'descriptor', '04224d18 603082 00000000'],
    ['lz4', 'block length', `${lz4} 000000`],
    ['lz4', 'block', `${lz4} 02000080 61`],
    ['lz4', 'literals', `${lz4} 01000000 f0`],
    ['lz4', 'literals', `${lz4} 02000000 2061`],
    ['lz4', 'match', `${lz4} 03000000 106101`],
    ['lz4', 'match', `${lz4} 04000000 1f610100`],
    ['lz4', 'match distance', `${lz4} 04000000 10610000`],
    ['lz4', 'match distance', `${lz4} 04000000 10610200`],
    ['lz4', 'content length', `${lz4} 06010000 1f610100 ${'ff'.repeat(257)} 00`],
    ['snappy', 'framing', `${xerial} 000000`],
    ['snappy', 'framing', `${xerial} 00000004 010061`],
    ['snappy', 'framing', `${xerial} ffffffff`],
    ['snappy', 'length', '80'],
    ['snappy', 'length', '808080808000'],
    ['snappy', 'length', '02 0061'],
    ['snappy', 'length', 'ffffff7f 00'],
    ['snappy', 'literal', '01 f0'],
    ['snappy', 'literal', '02 0461'],
    ['snappy', 'literal', '01 046162'],
    ['snappy', 'copy', '02 0061 0201'],
    ['snappy', 'copy', '02 0061 020000'],
    ['snappy', 'copy', '02 0061 060100'],
    ['snappy', 'copy', `${xerial} 00000003 010061 00000004 01020100`],
    ['zstd', 'frame', `${zstd} 2000 01`],
    ['zstd', 'skippable frame', '502a4d18 01000000'],
    ['zstd', 'magic', '28b52ffe 2000 010000'],
    ['zstd', 'frame header', `${zstd} e0 00000000000000`],
    ['zstd', 'block header', `${zstd} 2000 0100`],
    ['zstd', 'block header', `${zstd} 2000 070000`],
    ['zstd', 'block header', `${zstd} 2000 0b0010 61`],
    ['zstd', 'block', `${zstd} 2002 110000 61`],
    ['zstd', 'content size', `${zstd} 2002 090000 61`],
    ['zstd', 'content size', `${zstd} 2004 1b0000 61`],
    ['zstd', 'content size', `${zstd} 600000 090000 61`],
  ])('of %s are refused for their %s: %s', (codec, what, frame) => {
    expect(() => decompress(codec, bytesOf(frame))).toThrow(new RegExp(`^damaged .*: ${what}$`));
  });

  it('of gzip are refused where they end early, and of zstd where the codec fails', () => {
    const cut = compress('gzip', wordy(500)).subarray(0, -4);
    expect(() => decompress('gzip', cut)).toThrow('damaged gzip data');
    expect(() => decompress('zstd', bytesOf(`${zstd} 2001 0d0000 ff`))).toThrow(
      'damaged zstd data',
    );
  });
});

describe('the bound of what is unpacked', () => {
  const half = compress('zstd', wordy(500));

  it.each([
    ['lz4', decompressLz4, compress('lz4', wordy(1000))],
    ['zstd', decompressZstd, compress('zstd', wordy(1000))],
    ['zstd without a size', decompressZstd, unsized(compress('zstd', wordy(1000)))],
    ['zstd in two frames', decompressZstd, joined(half, half)],
  ])('may be reached by %s, and not passed', (_, unpack, packed) => {
    expect(unpack(packed, 1000)).toHaveLength(1000);
    expect(() => unpack(packed, 999)).toThrow(TooLargeError);
  });
});
