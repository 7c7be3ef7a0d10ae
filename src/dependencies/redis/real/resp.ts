/** Values of RESP 2 and 3. Each character of a string is one byte. */

import type { ParseResponse } from '../../../services/servers/reader.ts';
import { lengthOf } from '../protocol.ts';

export type Value = string | null | Error | Value[];

export const encode = (...words: string[]): Buffer =>
  Buffer.from(
    `*${words.length}\r\n${words.map((one) => `$${one.length}\r\n${one}\r\n`).join('')}`,
    'latin1',
  );

/** `bytes` must begin with a whole value. A map is a flat list. */
export function decode(bytes: Buffer): Value {
  let at = 0;
  const next = (): Value => {
    const [type, end] = [String.fromCharCode(bytes[at]!), bytes.indexOf('\r\n', at)];
    const line = bytes.toString('latin1', at + 1, end);
    const count = Number(line);
    at = end + 2;
    if (type === '_' || ('$*'.includes(type) && count < 0)) return null;
    if ('*~>%'.includes(type))
      return Array.from({ length: type === '%' ? 2 * count : count }, next);
    if (!'$=!'.includes(type)) return type === '-' ? new Error(line) : line;
    at += count + 2;
    return bytes.toString('latin1', end + 2, at - 2);
  };
  return next();
}

export const oneValue: ParseResponse<Value> = (bytes) => {
  const length = lengthOf(bytes);
  return length === null ? null : { length, value: decode(bytes) };
};

const escapes: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', a: '\x07', b: '\b' };

/** The command in a line of MONITOR. */
export const monitored = (line: string): string[] =>
  Array.from(line.matchAll(/"((?:[^"\\]|\\.)*)"/g), ([, word]) =>
    word!.replace(/\\(?:x(..)|(.))/g, (_, hex, one) =>
      hex ? String.fromCharCode(Number.parseInt(hex, 16)) : (escapes[one] ?? one),
    ),
  );
