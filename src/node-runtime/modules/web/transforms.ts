/** The web streams that encode text, and those that compress it with the simulated node:zlib. */
import type { Transform } from 'node:stream';
import { types } from 'node:util';
import { invalidType, invalidValue } from '../arguments.ts';
import type { ModuleContext } from '../context.ts';
import type { Streams } from '../stream.ts';
import type { Web } from './web.ts';

type Controller = { enqueue(chunk: unknown): void };
type DecoderOptions = { fatal?: boolean; ignoreBOM?: boolean };

const endsInHighSurrogate = /[\ud800-\udbff]$/;

export function textStreams({ TransformStream }: Web): object {
  const emit = (to: Controller, chunk: string | Uint8Array): void =>
    chunk.length > 0 ? to.enqueue(chunk) : undefined;
  class TextEncoderStream extends TransformStream {
    readonly encoding = 'utf-8';

    constructor() {
      const encoder = new TextEncoder();
      let pending = '';
      super({
        transform(chunk, to) {
          const text = pending + chunk;
          pending = endsInHighSurrogate.exec(text)?.[0] ?? '';
          emit(to, encoder.encode(text.slice(0, text.length - pending.length)));
        },
        flush: (to) => emit(to, encoder.encode(pending)),
      });
    }
  }
  class TextDecoderStream extends TransformStream {
    constructor(label?: string, options?: DecoderOptions) {
      const decoder = new TextDecoder(label, options);
      super({
        transform: (chunk, to) => emit(to, decoder.decode(chunk, { stream: true })),
        flush: (to) => emit(to, decoder.decode()),
      });
      const { encoding, fatal, ignoreBOM } = decoder;
      Object.assign(this, { encoding, fatal, ignoreBOM });
    }
  }
  return { TextEncoderStream, TextDecoderStream };
}

/** By format: the functions of node:zlib that compress and decompress it. */
const formats: Readonly<Record<string, readonly [string, string]>> = {
  deflate: ['createDeflate', 'createInflate'],
  'deflate-raw': ['createDeflateRaw', 'createInflateRaw'],
  gzip: ['createGzip', 'createGunzip'],
  brotli: ['createBrotliCompress', 'createBrotliDecompress'],
};

export function compressionStreams(web: Web, { module }: ModuleContext): object {
  const pairOf = (format: string, direction: 0 | 1): object => {
    if (!Object.hasOwn(formats, format)) throw invalidValue('format', format);
    const zlib = module('zlib') as Record<string, (options: object) => Transform>;
    const codec = zlib[formats[format]![direction]]!({ rejectGarbageAfterEnd: true });
    const transform = codec._transform.bind(codec);
    // The standard asks for a TypeError if the input is damaged.
    codec._transform = (chunk, encoding, done) =>
      transform(chunk, encoding, (error) =>
        done(error && Object.setPrototypeOf(error, TypeError.prototype)),
      );
    const { Duplex } = module('stream') as Streams;
    const { readable, writable } = Duplex.toWeb(codec);
    const input = new web.TransformStream({ transform: (chunk, to) => to.enqueue(bytesOf(chunk)) });
    // Both ends of the pair report a failure of the pipe.
    input.readable.pipeTo(writable).catch(() => {});
    return { readable, writable: input.writable };
  };
  class CompressionStream {
    constructor(format: string) {
      Object.assign(this, pairOf(format, 0));
    }
  }
  class DecompressionStream {
    constructor(format: string) {
      Object.assign(this, pairOf(format, 1));
    }
  }
  return { CompressionStream, DecompressionStream };
}

/** Node also accepts a string. */
function bytesOf(chunk: unknown): Uint8Array {
  if (ArrayBuffer.isView(chunk))
    return Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength);
  if (typeof chunk === 'string' || types.isArrayBuffer(chunk)) return Buffer.from(chunk as string);
  throw invalidType('chunk', 'an instance of ArrayBuffer, Buffer, TypedArray, or DataView', chunk);
}
