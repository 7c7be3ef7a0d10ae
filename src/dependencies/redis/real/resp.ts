/** RESP on Ordeal's own connections. Each character of a string is one byte. */

import type { ParseResponse } from '../../../services/servers/reader.ts';
import { decode, type Value, ValueScanner, wordsIn } from '../resp.ts';

export type { Value };

export const encode = (...words: string[]): Buffer =>
  Buffer.from(
    `*${words.length}\r\n${words.map((one) => `$${one.length}\r\n${one}\r\n`).join('')}`,
    'latin1',
  );

export const oneValue: ParseResponse<Value> = (bytes) => {
  const length = new ValueScanner().lengthOf(bytes);
  return length === null ? null : { length, value: decode(bytes) };
};

/** The command in a line of MONITOR, which follows the time and the client. */
export const monitored = (line: string): string[] => wordsIn(line.replace(/^[^"]*/, ''));
