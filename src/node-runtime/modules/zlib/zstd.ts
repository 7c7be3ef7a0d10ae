/**
 * zstd on the brokers' codec, which works on whole frames. A flush therefore ends a frame, and a
 * decompressing stream emits a frame's content when the frame is complete.
 */

import * as codec from '../../../base/zstd-codec.ts';
import { measureFrame } from '../../../base/zstd-frame.ts';
import { RefusedError } from '../../loader/refused.ts';
import { codedError } from '../context.ts';
import { refuseOptions } from '../refusals.ts';
import { constants } from './constants.ts';
import { checkParams, type Engine, type Format, type Options, unexpectedEnd } from './engine.ts';

const modes = { none: 0, full: 1, finish: 2, most: 2 };

function checkOptions(options: Options): void {
  checkParams(options, 'zstd', constants.ZSTD_c_overlapLog);
  if (options.dictionary !== undefined) {
    throw new RefusedError('a zstd dictionary of node:zlib', 'compress without a dictionary');
  }
}

export const zstdCompression: Format = {
  modes,
  create(options): Engine {
    checkOptions(options);
    const level = Number(options.params?.[constants.ZSTD_c_compressionLevel] ?? 3);
    const parts: Uint8Array[] = [];
    refuseOptions('zstd', options, { pledgedSrcSize: 'leave it out; each frame states its size' });
    let hasFrame = false;
    return {
      push(bytes, flush, emit) {
        if (bytes.length > 0) parts.push(Uint8Array.from(bytes));
        const needsFrame = parts.length > 0 || (flush === modes.finish && !hasFrame);
        if (flush !== modes.none && needsFrame) {
          emit(codec.compress(Buffer.concat(parts.splice(0)), level));
          hasFrame = true;
        }
        return bytes.length;
      },
    };
  },
};

export const zstdDecompression: Format = {
  modes,
  create(options): Engine {
    checkOptions(options);
    let pending: Uint8Array = new Uint8Array();
    return {
      push(bytes, flush, emit) {
        pending = Buffer.concat([pending, bytes]);
        while (pending.length > 0) {
          const frame = measureFrame(pending, 0);
          if ('problem' in frame) {
            if (!frame.isTruncated) throw damaged(frame.problem);
            if (flush === modes.finish) throw unexpectedEnd();
            break;
          }
          if (!frame.isSkippable) emit(content(pending.subarray(0, frame.end), frame.mostBytes));
          pending = pending.subarray(frame.end);
        }
        return bytes.length;
      },
    };
  },
};

function content(frame: Uint8Array, mostBytes: number): Uint8Array {
  try {
    return codec.decompress(frame, { defaultHeapSize: mostBytes });
  } catch {
    throw damaged('block');
  }
}

const damaged = (problem: string): Error =>
  problem === 'magic'
    ? codedError('ZSTD_error_prefix_unknown', 'Unknown frame descriptor', { errno: 10 })
    : codedError('ZSTD_error_corruption_detected', 'Data corruption detected', { errno: 20 });
