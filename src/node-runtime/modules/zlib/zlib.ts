/** node:zlib, with codecs that give the same bytes on every runtime. */
import { types } from 'node:util';
import { defineLazily } from '../../process/globals.ts';
import { checkInteger, checkType, invalidType, viewOf } from '../arguments.ts';
import { codedError, type MakeModule, type ModuleContext } from '../context.ts';
import { brotliCompression, brotliDecompression } from './brotli.ts';
import { codes, constants } from './constants.ts';
import { deflating, inflating } from './deflate.ts';
import { type Format, type Options, trailingJunk } from './engine.ts';
import { commonOptions, type StreamClass, streamClass } from './stream.ts';
import { zstdCompression, zstdDecompression } from './zstd.ts';

type Callback = (error: unknown, result?: unknown) => void;

/** By class name. The names of the functions derive from it. */
const formatsOf = (context: ModuleContext): Record<string, Format> => ({
  Deflate: deflating('zlib'),
  Inflate: inflating('zlib'),
  Gzip: deflating('gzip'),
  Gunzip: inflating('gzip'),
  DeflateRaw: deflating('raw'),
  InflateRaw: inflating('raw'),
  Unzip: inflating('detect'),
  BrotliCompress: brotliCompression(context),
  BrotliDecompress: brotliDecompression(context),
  ZstdCompress: zstdCompression,
  ZstdDecompress: zstdDecompression,
});

export const makeZlib: MakeModule = (context) => {
  const members: Record<string, unknown> = { ...constants, constants, codes, crc32, crc32c };
  for (const [className, format] of Object.entries(formatsOf(context))) {
    const name = className.replace(/^./, (first) => first.toLowerCase());
    defineLazily(members, className, () => streamClass(context, className, format));
    const create = (options?: Options) => new (members[className] as StreamClass)(options);
    const prepare = (data: unknown, given: Options | null | undefined) => {
      const options = given ?? {};
      const run = wholeBuffer(format, bytesOf(data), options);
      return (): unknown => {
        const { buffer, bytesWritten } = run();
        return options.info
          ? { buffer, engine: Object.assign(create(options), { bytesWritten }) }
          : buffer;
      };
    };
    members[`create${className}`] = create;
    members[`${name}Sync`] = (data: unknown, options?: Options) => prepare(data, options)();
    members[name] = (data: unknown, second: unknown, third: unknown) => {
      const [options, callback] = typeof second === 'function' ? [{}, second] : [second, third];
      checkType('callback', callback, 'function');
      const run = prepare(data, options as Options);
      try {
        const result = run();
        context.realm.later(() => (callback as Callback)(null, result));
      } catch (error) {
        context.realm.later(() => (callback as Callback)(error));
      }
    };
  }
  return members;
};

/** Throws on bad options. The function that it returns throws on bad data. */
function wholeBuffer(format: Format, bytes: Uint8Array, options: Options) {
  const { finishFlush, mostBytes } = commonOptions(format, options);
  const engine = format.create(options);
  const parts: Uint8Array[] = [];
  let length = 0;
  const emit = (part: Uint8Array): void => {
    parts.push(part);
    length += part.length;
    if (length <= mostBytes) return;
    const message = `Cannot create a Buffer larger than ${mostBytes} bytes`;
    throw codedError('ERR_BUFFER_TOO_LARGE', message, {}, RangeError);
  };
  return () => {
    try {
      const bytesWritten = engine.push(bytes, finishFlush, emit);
      if (options.rejectGarbageAfterEnd && bytesWritten < bytes.length) throw trailingJunk();
      return { buffer: Buffer.concat(parts), bytesWritten };
    } finally {
      engine.close?.();
    }
  };
}

function bytesOf(data: unknown): Uint8Array {
  if (typeof data === 'string') return Buffer.from(data);
  if (ArrayBuffer.isView(data)) return viewOf(data);
  if (types.isAnyArrayBuffer(data)) return new Uint8Array(data);
  const expected = 'of type string or an instance of Buffer, TypedArray, DataView, or ArrayBuffer';
  throw invalidType('buffer', expected, data);
}

/** A CRC-32 that continues from an earlier value. `polynomial` is in reversed bit order. */
function checksum(polynomial: number): (data: unknown, before?: number) => number {
  const table = Int32Array.from({ length: 256 }, (_, index) => {
    let value = index;
    for (let bit = 0; bit < 8; bit++) value = value & 1 ? (value >>> 1) ^ polynomial : value >>> 1;
    return value;
  });
  return (data, before = 0) => {
    const bytes = bytesOf(data);
    let crc = ~checkInteger('value', before, 0, 0xffff_ffff);
    for (const byte of bytes) crc = (crc >>> 8) ^ (table[(crc ^ byte) & 0xff] as number);
    return ~crc >>> 0;
  };
}

const crc32 = checksum(0xedb8_8320);
const crc32c = checksum(0x82f6_3b78);
