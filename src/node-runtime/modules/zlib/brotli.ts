/**
 * Brotli on `brotli-wasm`. The brotli of the runtimes is not used,
 * because their versions compress to different bytes.
 */

import type * as Wasm from 'brotli-wasm';
import { codedError, type ModuleContext } from '../context.ts';
import { refuseOptions } from '../refusals.ts';
import { constants } from './constants.ts';
import { checkParams, type Engine, type Format, type Options, unexpectedEnd } from './engine.ts';

type Emit = (bytes: Uint8Array) => void;

const modes = { none: 0, full: 1, finish: 2, most: 3 };
const outputBytes = 65_536;
const status = { done: 1, needsOutput: 3 };
const blockBytes = 65_536;
const emptyLastBlock = 0b11;

function checkOptions(options: Options): void {
  checkParams(options, 'Brotli', constants.BROTLI_PARAM_NDIRECT);
  refuseOptions('Brotli', options, { dictionary: 'compress without a dictionary' });
}

/** The process loads its own instance, so the codec's memory ends with the process. */
function load({ loader }: ModuleContext): typeof Wasm {
  return loader.createRequire(new URL('brotli.js', import.meta.url))('brotli-wasm') as never;
}

/** Calls the codec until it has no more output. */
function drain(
  bytes: Uint8Array,
  call: (rest: Uint8Array) => Wasm.BrotliStreamResult,
  emit: Emit,
): { consumed: number; isDone: boolean } {
  for (let consumed = 0; ;) {
    const result = call(bytes.subarray(consumed));
    const { buf, code, input_offset } = result;
    result.free();
    consumed += input_offset;
    if (buf.length > 0) emit(buf);
    if (code !== status.needsOutput) return { consumed, isDone: code === status.done };
  }
}

export const brotliCompression = (context: ModuleContext): Format => ({
  modes,
  create(options): Engine {
    checkOptions(options);
    const quality = options.params?.[constants.BROTLI_PARAM_QUALITY];
    const { compress } = load(context);
    const parts: Uint8Array[] = [];
    let phase: 'collecting' | 'storing' | 'done' = 'collecting';
    return {
      push(bytes, flush, emit) {
        if (phase === 'done') return 0;
        parts.push(Uint8Array.from(bytes));
        if (flush === modes.none) return bytes.length;
        const input = Buffer.concat(parts.splice(0));
        const isLast = flush === modes.finish;
        if (isLast && phase === 'collecting') {
          emit(compress(input, { quality: Number(quality ?? 11) }));
        } else {
          // The codec cannot flush, so a stream that is flushed holds uncompressed blocks.
          for (let at = 0; at < input.length; at += blockBytes) {
            emit(storedBlock(input.subarray(at, at + blockBytes), phase === 'collecting'));
            phase = 'storing';
          }
          if (isLast) emit(Uint8Array.of(emptyLastBlock));
        }
        if (isLast) phase = 'done';
        return bytes.length;
      },
    };
  },
});

/** An uncompressed meta-block (RFC 7932, 9.2). The first follows one bit for the window size. */
function storedBlock(bytes: Uint8Array, isFirst: boolean): Uint8Array {
  const header = Buffer.alloc(3);
  header.writeUIntLE((((bytes.length - 1) << 3) | (1 << 19)) << (isFirst ? 1 : 0), 0, 3);
  return Buffer.concat([header, bytes]);
}

export const brotliDecompression = (context: ModuleContext): Format => ({
  modes,
  create(options): Engine {
    checkOptions(options);
    const stream = new (load(context).DecompressStream)();
    const read = (rest: Uint8Array): Wasm.BrotliStreamResult => {
      try {
        return stream.decompress(rest, outputBytes);
      } catch (error) {
        throw damaged(error);
      }
    };
    let isDone = false;
    return {
      push(bytes, flush, emit) {
        if (isDone) return 0;
        const result = drain(bytes, read, emit);
        isDone = result.isDone;
        if (flush === modes.finish && !isDone) throw unexpectedEnd();
        return result.consumed;
      },
      close: () => stream.free(),
    };
  },
});

/** The codec's message ends in the decoder's error number. */
function damaged(error: unknown): Error {
  const errno = Number(/-\d+/.exec(String(error))?.[0] ?? -31);
  const prefix = 'BROTLI_DECODER';
  const [name = `${prefix}_ERROR`] =
    Object.entries(constants).find(([key, value]) => key.startsWith(prefix) && value === errno) ??
    [];
  return codedError(`ERR_${name.slice(prefix.length)}`, 'Decompression failed', { errno });
}
