/** Files of variables, each read as its tool reads it. The real environment is never read. */

import { basename, dirname, join } from '../../../base/paths.ts';
import { type Env, interpolate } from '../../../formats/shell.ts';
import { isFile } from '../../../node-runtime/loader/package-files.ts';

const examples = ['example', 'sample', 'template', 'dist', 'defaults'];
const composeAssignment =
  /^[ \t]*(?:export[ \t]+)?([\w.[\]-]+)[ \t]*[=:][ \t]*(?:"((?:\\[\s\S]|[^"\\])*)"|'((?:\\'|[^'])*)'|(.*))/gm;
const escapes: Env = { n: '\n', r: '\r', t: '\t', $: '$$' };

/** As Compose does. A reference finds `outer` first, and then the lines above it. */
export function parseComposeEnv(text: string, outer: Env = {}, hide = (env: Env): Env => env): Env {
  const env: Env = {};
  for (const [, name, double, single, bare = ''] of text.matchAll(composeAssignment)) {
    const value =
      double?.replace(/\\([nrt$"\\])/g, (_, sign: string) => escapes[sign] ?? sign) ??
      bare.replace(/(^|\s)#.*/, '').trim();
    env[name!] =
      single?.replaceAll("\\'", "'") ??
      (value.includes('$') ? interpolate(value, { ...hide(env), ...outer }) : value);
  }
  return env;
}

/** The files that a developer would copy to `path`, the likeliest first. */
export const templatesOf = (path: string, words: readonly string[] = examples): string[] =>
  [basename(path), '.env']
    .flatMap((name) => [
      name,
      ...words.flatMap((word) => [
        ...['.', '-', '_'].map((sign) => name + sign + word),
        `${name}.${word}.example`,
        `${word}.env`,
        `.${word}.env`,
        `env.${word}`,
      ]),
    ])
    .map((name) => join(dirname(path), name))
    .filter(isFile);

/** The file itself or, if it is missing, the one that takes its place. */
export const envFileFor = (path: string): string | undefined =>
  templatesOf(path, [...examples, 'local', 'development', 'dev', 'docker'])[0];

export const isExample = (path: string): boolean =>
  examples.some((word) => basename(path).includes(word));

/** Whether the reader is meant to replace the value. */
export const isPlaceholder = (value: string): boolean =>
  /<[\w -]+>|\{\{|\byour[-_ ]|[-_ ]here\b|:port\b/i.test(value) ||
  /^(|\[[a-z_ -]+\]|x{3,}|\*+|\.{3}|todo|change[-_]?me)$/i.test(value);
