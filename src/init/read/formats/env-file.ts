/** Files of variables, and references to variables. The real environment is never read. */

import { basename, dirname, join } from 'node:path';
import { isFile } from '../../../node-runtime/loader/package-files.ts';
import { assignmentsIn } from '../../../node-runtime/process/env-files.ts';

export type Env = Record<string, string>;

const maxValueLength = 65_536;
const reference = /\$(?:\$|([A-Za-z_]\w*)|\{(\w+)(?:(:?)([-+?])((?:[^{}]|\{[^{}]*\})*))?\})/g;
const examples = ['example', 'sample', 'template', 'dist', 'defaults'];

export const parseEnvFile = (text: string): Env => Object.fromEntries(assignmentsIn(text));

/** Replaces `$NAME`, `${NAME}`, `${NAME:-default}` and `${NAME:+other}` as Compose does. */
export function interpolate(text: string, env: Env): string {
  return text
    .replace(reference, (all, bare, braced, colon, operator, other) => {
      if (all === '$$') return '$';
      const value = Object.hasOwn(env, bare ?? braced) ? env[bare ?? braced] : undefined;
      const isSet = colon ? Boolean(value) : value !== undefined;
      if (operator === '+') return isSet ? interpolate(other, env) : '';
      return operator === '-' && !isSet ? interpolate(other, env) : (value ?? '');
    })
    .slice(0, maxValueLength);
}

/** The file itself or, if it is missing, the one that a developer would copy to its place. */
export function envFileFor(path: string): string | undefined {
  const names = [basename(path), '.env'].flatMap((name) => [
    name,
    ...[...examples, 'local', 'development', 'dev', 'docker'].flatMap((word) => [
      ...['.', '-', '_'].map((sign) => name + sign + word),
      `${name}.${word}.example`,
      `${word}.env`,
      `.${word}.env`,
      `env.${word}`,
    ]),
  ]);
  return names.map((name) => join(dirname(path), name)).find(isFile);
}

export const isExample = (path: string): boolean =>
  examples.some((word) => basename(path).includes(word));

/** Whether the reader is meant to replace the value. */
export const isPlaceholder = (value: string): boolean =>
  /<[\w -]+>|\{\{|\byour[-_ ]|[-_ ]here\b|:port\b/i.test(value) ||
  /^(|\[[a-z_ -]+\]|x{3,}|\*+|\.{3}|todo|change[-_]?me)$/i.test(value);
