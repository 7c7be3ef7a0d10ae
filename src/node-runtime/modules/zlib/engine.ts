/** What the three compression formats have in common. */
import { invalidType, outOfRange } from '../arguments.ts';
import { codedError } from '../context.ts';

export interface Options {
  readonly level?: number;
  readonly memLevel?: number;
  readonly windowBits?: number;
  readonly strategy?: number;
  readonly dictionary?: unknown;
  readonly params?: Readonly<Record<string, unknown>>;
  readonly flush?: number;
  readonly finishFlush?: number;
  readonly chunkSize?: number;
  readonly maxOutputLength?: number;
  readonly info?: boolean;
  readonly rejectGarbageAfterEnd?: boolean;
}

export interface Engine {
  /** Passes the output to `emit`, and returns the number of bytes consumed. Throws on bad data. */
  push(bytes: Uint8Array, flush: number, emit: (bytes: Uint8Array) => void): number;
  /** Releases memory that is not garbage collected. */
  close?(): void;
}

/** The numbers that a format gives to its flush modes. */
export interface FlushModes {
  readonly none: number;
  readonly full: number;
  readonly finish: number;
  readonly most: number;
}

export interface Format {
  readonly modes: FlushModes;
  /** Throws on bad options. */
  create(options: Options): Engine;
}

export const unexpectedEnd = (): Error =>
  codedError('Z_BUF_ERROR', 'unexpected end of file', { errno: -5 });

export const trailingJunk = (): Error =>
  codedError(
    'ERR_TRAILING_JUNK_AFTER_STREAM_END',
    'Trailing junk found after the end of the compressed stream',
    {},
    TypeError,
  );

/** A numeric option; `undefined` and NaN mean the default. */
export function numberIn(
  name: string,
  value: unknown,
  [least, most]: readonly [number, number],
  otherwise: number,
): number {
  if (value === undefined || Number.isNaN(value)) return otherwise;
  if (typeof value !== 'number') throw invalidType(name, 'of type number', value);
  if (!Number.isFinite(value)) throw outOfRange(name, 'a finite number', value);
  if (value >= least && value <= most) return value;
  throw outOfRange(name, most === Infinity ? `>= ${least}` : `>= ${least} and <= ${most}`, value);
}

/** Checks the `params` of brotli and zstd. */
export function checkParams({ params = {} }: Options, format: string, mostKey: number): void {
  for (const [key, value] of Object.entries(params)) {
    if (!/^(0|[1-9]\d*)$/.test(key) || Number(key) > mostKey) {
      const message = `${key} is not a valid ${format} parameter`;
      throw codedError(`ERR_${format.toUpperCase()}_INVALID_PARAM`, message, {}, RangeError);
    }
    if (typeof value !== 'number' && typeof value !== 'boolean') {
      throw invalidType('options.params[key]', 'of type number', value);
    }
  }
}
