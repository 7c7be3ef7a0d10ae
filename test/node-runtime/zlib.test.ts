import { brotliCompressSync, brotliDecompressSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { decompressZstd } from '../../src/kafka/records/zstd.ts';
import { linesOf } from './stage.ts';

const text = Array.from({ length: 400 }, (_, n) => `order ${(n * n) % 97} is paid`).join('\n');
const prelude = `
  const zlib = require('zlib');
  const { buffer } = require('stream/consumers');
  const { promisify } = require('util');
  const text = ${JSON.stringify(text)};`;

const formats = [
  ['gzip', 'gunzip', 'Gzip', 'Gunzip'],
  ['brotliCompress', 'brotliDecompress', 'BrotliCompress', 'BrotliDecompress'],
  ['zstdCompress', 'zstdDecompress', 'ZstdCompress', 'ZstdDecompress'],
];

describe.each(formats)('%s', (compress, decompress, Compress, Decompress) => {
  it('round-trips in the sync, callback and stream forms', async () => {
    const lines = await linesOf(`${prelude}
      (async () => {
        const packed = zlib.${compress}Sync(text);
        console.log(packed.length < text.length / 4, zlib.${decompress}Sync(packed) == text);
        const later = await promisify(zlib.${compress})(text);
        console.log(later.equals(packed), (await promisify(zlib.${decompress})(later)) == text);
        const stream = zlib.create${Decompress}();
        for (let at = 0; at < packed.length; at += 7) stream.write(packed.subarray(at, at + 7));
        console.log((await buffer(stream.end())) == text, stream.bytesWritten === packed.length);
        console.log(zlib.${decompress}Sync(zlib.${compress}Sync('')).length);
      })();`);
    expect(lines).toEqual(['true true', 'true true', 'true true', '0']);
  });

  it('delivers what was written before a flush', async () => {
    const lines = await linesOf(`${prelude}
      const stream = zlib.create${Compress}();
      stream.pipe(zlib.create${Decompress}()).on('data', (data) => console.log(String(data)));
      stream.write('first');
      stream.flush();
      setTimeout(() => { console.log('ending'); stream.end('second'); }, 1000);`);
    expect(lines).toEqual(['first', 'ending', 'second']);
  });

  it('rejects truncated, damaged and oversized data', async () => {
    const lines = await linesOf(`${prelude}
      const packed = zlib.${compress}Sync(text);
      const report = (error) => console.log(error.code);
      zlib.${decompress}(packed.subarray(0, 40), report);
      zlib.${decompress}(packed, { maxOutputLength: 100 }, report);
      zlib.${decompress}(Buffer.alloc(20, 0xff), report);`);
    expect(lines).toEqual([
      'Z_BUF_ERROR',
      'ERR_BUFFER_TOO_LARGE',
      expect.stringMatching(/^(Z_DATA_ERROR|ERR__ERROR_FORMAT_\w+|ZSTD_error_prefix_unknown)$/),
    ]);
  });
});

it('exchanges data with other implementations, in bytes that no runtime changes', async () => {
  const foreign = brotliCompressSync(text).toString('hex');
  const [brotli, zstd, isRead, hash] = await linesOf(`${prelude}
    const all = [zlib.brotliCompressSync(text), zlib.zstdCompressSync(text), zlib.gzipSync(text)];
    console.log(all[0].toString('hex'));
    console.log(all[1].toString('hex'));
    console.log(zlib.brotliDecompressSync(Buffer.from('${foreign}', 'hex')) == text);
    console.log(all.map((bytes) => zlib.crc32(bytes)).join());`);
  expect(String(brotliDecompressSync(Buffer.from(brotli!, 'hex')))).toBe(text);
  expect(Buffer.from(decompressZstd(Buffer.from(zstd!, 'hex'), 1e6)).toString()).toBe(text);
  expect(isRead).toBe('true');
  expect(hash).toBe('1939290926,2425370106,3576093257');
});
