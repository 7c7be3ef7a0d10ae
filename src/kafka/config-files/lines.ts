/** Files of settings. Each line is either a property or an environment variable. */
import { parseVariable } from './environment.ts';
import { type Parsed, parseProperty } from './properties.ts';

/** Concatenated files have a byte order mark in the middle, too. */
export const linesOf = (text: string): string[] =>
  text.replace(/[\ufeff\u200b]/g, '').split(/\r\n|\r|\n/);

/** Also true for an empty line. */
export const isComment = (line: string): boolean => /^\s*([#!]|$)/.test(line);

export const parseSetting = (lines: readonly string[], at: number): Parsed =>
  parseVariable(lines, at) ?? parseProperty(lines, at);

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
