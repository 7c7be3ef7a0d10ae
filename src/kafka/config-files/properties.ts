/** The syntax of `java.util.Properties`. */
import { parseLines } from 'dot-properties';

export interface Parsed {
  readonly name: string;
  /** Set if the line assigns an environment variable. */
  readonly variable?: string;
  readonly value: string;
  /** How many lines it takes. */
  readonly length: number;
}

const continues = (line: string): boolean => {
  let backslashes = 0;
  while (line.at(-1 - backslashes) === '\\') backslashes++;
  return backslashes % 2 === 1;
};

/** The line at `at` with its continuation lines. */
export function logicalLine(
  lines: readonly string[],
  at: number,
): { text: string; length: number } {
  const parts: string[] = [];
  for (;;) {
    const line = (lines[at + parts.length] ?? '').trimStart();
    parts.push(continues(line) ? line.slice(0, -1) : line);
    if (!continues(line)) return { text: parts.join(''), length: parts.length };
  }
}

/** The name is empty if the line has only one word, which may be a stray part of a secret. */
export function parseProperty(lines: readonly string[], at: number): Parsed {
  const { text, length } = logicalLine(lines, at);
  const [name = '', value = ''] = parseLines(text)[0] ?? [];
  return { name: /[\s=:]/.test(text.trim()) ? name.trim() : '', value: value.trim(), length };
}

export interface FileSetting extends Omit<Parsed, 'length'> {
  /** Starts at 1. */
  readonly line: number;
  /** The Compose service that it belongs to. */
  readonly service?: string;
}

/** Throws the caller's error for a line of the file. `problem` contains no value. */
export type Reject = (line: number, problem: string) => never;
