/** gzip, zlib and raw deflate on `pako`. */
import { types } from 'node:util';
import * as pako from 'pako';
import { invalidType, viewOf } from '../arguments.ts';
import { codedError } from '../context.ts';
import { codes } from './constants.ts';
import { type Engine, type Format, numberIn, type Options, unexpectedEnd } from './engine.ts';

type Wrapper = 'zlib' | 'gzip' | 'raw' | 'detect';

const modes = { none: 0, full: 3, finish: 4, most: 5 };
const outputBytes = 16_384;
const deflated = 8;

export const deflating = (wrapper: Wrapper): Format => ({
  modes,
  create: (options) => deflater(wrapper, options),
});

export const inflating = (wrapper: Wrapper): Format => ({
  modes,
  create: (options) => inflater(wrapper, options),
});

function settingsOf(options: Options, leastBits: number) {
  const { dictionary } = options;
  const isBytes = ArrayBuffer.isView(dictionary) || types.isAnyArrayBuffer(dictionary);
  if (dictionary !== undefined && !isBytes) {
    const expected = 'an instance of Buffer, TypedArray, DataView, or ArrayBuffer';
    throw invalidType('options.dictionary', expected, dictionary);
  }
  return {
    bits: numberIn('options.windowBits', options.windowBits, [leastBits, 15], 15),
    level: numberIn('options.level', options.level, [-1, 9], -1),
    memLevel: numberIn('options.memLevel', options.memLevel, [1, 9], 8),
    strategy: numberIn('options.strategy', options.strategy, [0, 4], 0),
    dictionary: ArrayBuffer.isView(dictionary)
      ? viewOf(dictionary)
      : new Uint8Array((dictionary as ArrayBuffer | undefined) ?? new ArrayBuffer(0)),
  };
}

/** zlib encodes the wrapper in the window size. */
const windowOf = (wrapper: Wrapper, bits: number): number =>
  ({ zlib: bits, gzip: bits + 16, detect: bits + 32, raw: -bits })[wrapper];

function deflater(wrapper: Wrapper, options: Options): Engine {
  const { bits, level, memLevel, strategy, dictionary } = settingsOf(
    options,
    wrapper === 'gzip' ? 9 : 8,
  );
  const stream = new pako.ZStream();
  const window = windowOf(wrapper, wrapper === 'raw' ? Math.max(bits, 9) : bits);
  pako.zlibDeflateInit2(stream, level, deflated, window, memLevel, strategy as 0);
  if (dictionary.length > 0 && wrapper !== 'gzip')
    pako.zlibDeflateSetDictionary(stream, dictionary);
  return {
    push(bytes, flush, emit) {
      Object.assign(stream, { input: bytes, next_in: 0, avail_in: bytes.length });
      do step(stream, () => pako.zlibDeflate(stream, flush as pako.Z_FlushMode), emit);
      while (stream.avail_out === 0);
      return stream.next_in;
    },
  };
}

function inflater(wrapper: Wrapper, options: Options): Engine {
  const isFromHeader = wrapper !== 'raw' && (options.windowBits ?? 0) === 0;
  const { bits, dictionary } = settingsOf(
    isFromHeader ? { ...options, windowBits: 15 } : options,
    8,
  );
  const stream = new pako.ZStream();
  pako.zlibInflateInit2(stream, windowOf(wrapper, bits));
  if (wrapper === 'raw' && dictionary.length > 0) pako.zlibInflateSetDictionary(stream, dictionary);
  let isGzip = wrapper === 'detect' ? undefined : wrapper === 'gzip';
  let status: number = pako.Z_OK;
  return {
    push(bytes, flush, emit) {
      Object.assign(stream, { input: bytes, next_in: 0, avail_in: bytes.length });
      if (bytes.length > 0) isGzip ??= bytes[0] === 0x1f;
      for (;;) {
        if (status === pako.Z_STREAM_END) {
          // Another gzip member may follow. Zeros are padding.
          if (!isGzip || !bytes[stream.next_in]) return stream.next_in;
          pako.zlibInflateReset(stream);
        }
        status = step(stream, () => pako.zlibInflate(stream, pako.Z_NO_FLUSH), emit);
        if (status === pako.Z_NEED_DICT) useDictionary(stream, dictionary);
        else if (status < 0 && status !== pako.Z_BUF_ERROR) throw failure(status, stream.msg);
        else if (status !== pako.Z_STREAM_END && stream.avail_out > 0) break;
      }
      if (flush === modes.finish) throw unexpectedEnd();
      return stream.next_in;
    },
  };
}

function useDictionary(stream: pako.ZStream, dictionary: Uint8Array): void {
  if (dictionary.length === 0) throw failure(pako.Z_NEED_DICT, 'Missing dictionary');
  if (pako.zlibInflateSetDictionary(stream, dictionary) !== pako.Z_OK) {
    throw failure(pako.Z_NEED_DICT, 'Bad dictionary');
  }
}

function step(stream: pako.ZStream, run: () => number, emit: (bytes: Uint8Array) => void): number {
  if (stream.avail_out === 0) {
    Object.assign(stream, { output: new Uint8Array(outputBytes), next_out: 0 });
    stream.avail_out = outputBytes;
  }
  const start = stream.next_out;
  const status = run();
  if (stream.next_out > start) emit(stream.output.subarray(start, stream.next_out));
  return status;
}

const failure = (errno: number, message: string): Error =>
  codedError(String(codes[errno]), message, { errno });
