/** Reads configuration files and `--set` flags. The format is recognized line by line. */
import { printable } from '../../../report/printable.ts';
import { UsageError } from '../../exit.ts';
import { mebibyte, readTextFile } from '../../files/text-file.ts';
import type { Entry, Input } from './entry.ts';
import { parseVariable } from './environment.ts';
import { parseProperty } from './properties.ts';
import { parseTopicLine } from './topic-description.ts';

const mostBytes = 8 * mebibyte;

const reasons: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file: check the path',
  EISDIR: 'it is a directory: list its files',
  EACCES: 'it cannot be read: check its permissions',
};

/** Throws a UsageError. */
export function readInput(path: string): Input {
  let text: string;
  try {
    text = readTextFile(path, mostBytes);
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException;
    throw new UsageError(printable(`${path}: ${reasons[code] ?? message}`));
  }
  return parseInput(path, text);
}

export function parseInput(path: string, text: string): Input {
  // Concatenated files have a byte order mark in the middle, too.
  const lines = text.replace(/[\ufeff\u200b]/g, '').split(/\r\n|\r|\n/);
  const entries: Entry[] = [];
  for (let at = 0; at < lines.length; ) {
    const line = lines[at]!.trim();
    const source = `${printable(path)}:${at + 1}`;
    const ofTopic = /^([#!]|$)/.test(line) ? [] : parseTopicLine(line, source);
    if (ofTopic !== null) {
      for (const entry of ofTopic) entries.push(entry);
      at++;
      continue;
    }
    const { name, value, length } = parseVariable(lines, at) ?? parseProperty(lines, at);
    if (!Number.isFinite(length))
      throw new UsageError(`${source}: a quoted value never ends: add the closing quote`);
    entries.push({ name, value, source });
    at += length;
  }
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
    const { name, value } = parseVariable([flag], 0) ?? parseProperty([flag], 0);
    if (flag.includes('=') && looksLikeSetting(name)) return { name, value, source: '--set' };
    throw new UsageError(`--set number ${index + 1}: expected name=value, such as acks=all`);
  });
  return { path: null, entries };
}

const undotted = new Set([
  'acks',
  'retries',
  'listeners',
  'preallocate',
  'brokers',
  'racks',
  'client',
]);

/** Anything else is never printed, because it may be a line of a key or a password. */
export const looksLikeSetting = (name: string): boolean =>
  undotted.has(name) || (name.length <= 120 && /^[a-z]+(\.[a-z0-9_-]+)+$/.test(name));
