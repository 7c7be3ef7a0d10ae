/** Values of RESP 2 and 3. Each character of a string is one byte. */

import { Unreadable } from '../../services/effects/decoding/unreadable.ts';

export type Value = string | null | Error | Value[];

const [blobs, lists, maps] = ['$=!', '*~>', '%|'];
const scalars = '+-:_#,(';
/** The default of `proto-max-bulk-len`. */
const mostBytes = 512 << 20;
const mostDepth = 100;

export const malformed = (): Unreadable => new Unreadable('bytes that are not RESP');

/** Finds the end of a value. While that is incomplete, it goes on where it stopped. */
export class ValueScanner {
  #at = 0;
  #left = 1;

  /** The length of the first value; null while it is incomplete. Throws Unreadable. */
  lengthOf(bytes: Buffer): number | null {
    while (this.#left > 0) {
      if (this.#at >= bytes.length) return null;
      const type = String.fromCharCode(bytes[this.#at]!);
      if (!`${blobs}${lists}${maps}${scalars}`.includes(type)) throw malformed();
      const end = bytes.indexOf('\r\n', this.#at);
      if (end < 0) return null;
      const count = scalars.includes(type) ? -1 : countIn(bytes, this.#at + 1, end);
      this.#at = end + 2;
      // Attributes precede a value, and are not one themselves.
      if (type !== '|') this.#left--;
      if (count < 0) continue;
      if (blobs.includes(type)) this.#at += count + 2;
      else this.#left += maps.includes(type) ? 2 * count : count;
    }
    const length = this.#at;
    if (length > bytes.length) return null;
    [this.#at, this.#left] = [0, 1];
    return length;
  }
}

function countIn(bytes: Buffer, from: number, to: number): number {
  const text = bytes.toString('latin1', from, Math.min(to, from + 11));
  if (!/^(-1|\d{1,10})$/.test(text) || Number(text) > mostBytes) throw malformed();
  return Number(text);
}

/** `bytes` must begin with a whole value. A map is a flat list. Throws Unreadable. */
export function decode(bytes: Buffer): Value {
  let at = 0;
  const next = (depth: number): Value => {
    if (depth > mostDepth) throw malformed();
    const [type, end] = [String.fromCharCode(bytes[at]!), bytes.indexOf('\r\n', at)];
    const line = bytes.toString('latin1', at + 1, end);
    at = end + 2;
    if (scalars.includes(type)) return type === '_' ? null : type === '-' ? new Error(line) : line;
    const count = Number(line);
    if (count < 0) return null;
    if (blobs.includes(type)) {
      at += count + 2;
      const text = bytes.toString('latin1', end + 2, at - 2);
      return type === '!' ? new Error(text) : text;
    }
    const length = maps.includes(type) ? 2 * count : count;
    const values = Array.from({ length }, () => next(depth + 1));
    return type === '|' ? next(depth + 1) : values;
  };
  return next(0);
}

const escapes: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', a: '\x07', b: '\b' };

/** The words of an inline command, or of a line of MONITOR. */
export const wordsIn = (line: string): string[] =>
  Array.from(
    line.matchAll(/"((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\.)*)'|[^ \t\r\n]+/g),
    ([plain, quoted, literal]) =>
      quoted?.replace(/\\(?:x([\da-f]{2})|(.))/gi, (_, hex, one) =>
        hex ? String.fromCharCode(Number.parseInt(hex, 16)) : (escapes[one] ?? one),
      ) ??
      literal?.replaceAll("\\'", "'") ??
      plain,
  );
