/** Reads configuration files and `--set` flags. */
import { settingsIn } from '../../kafka/config-files/file.ts';
import { linesOf, looksLikeSetting, parseSetting } from '../../kafka/config-files/lines.ts';
import { printable } from '../../report/printable.ts';
import { UsageError } from '../../sweep/exit.ts';
import { mebibyte, readTextFile } from '../../sweep/files/text-file.ts';
import type { Entry, Input } from './entry.ts';
import { parseTopicLine } from './topic-description.ts';

const mostBytes = 8 * mebibyte;

const reasons: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file: check the path',
  EISDIR: 'it is a directory: list its files',
  EACCES: 'it cannot be read: check its permissions',
};

/** Throws a UsageError. */
export const readInput = (path: string): Input => parseInput(path, readSettingsFile(path));

/** Throws a UsageError. */
export function readSettingsFile(path: string): string {
  try {
    return readTextFile(path, mostBytes);
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException;
    throw new UsageError(printable(`${path}: ${reasons[code] ?? message}`));
  }
}

export function parseInput(path: string, text: string): Input {
  const lines = linesOf(text);
  const sourceOf = (line: number): string => `${printable(path)}:${line}`;
  const entries = settingsIn(lines, (line, problem) => {
    throw new UsageError(`${sourceOf(line)}: ${problem}`);
  }).flatMap(({ name, value, line }): Entry[] => {
    const source = sourceOf(line);
    return parseTopicLine(lines[line - 1]!.trim(), source) ?? [{ name, value, source }];
  });
  if (!entries.some(({ name }) => looksLikeSetting(name)))
    throw new UsageError(
      `${printable(path)}: no settings found: give a properties file, a file of KAFKA_* ` +
        'variables, or the output of kafka-topics --describe',
    );
  return { path, entries };
}

/** `flags` are the values of `--set`. Throws a UsageError. */
export function parseSets(flags: readonly string[]): Input {
  const entries = flags.map((flag, index): Entry => {
    const { name, value } = parseSetting([flag], 0);
    if (flag.includes('=') && looksLikeSetting(name)) return { name, value, source: '--set' };
    throw new UsageError(`--set number ${index + 1}: expected name=value, such as acks=all`);
  });
  return { path: null, entries };
}
