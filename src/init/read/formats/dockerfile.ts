/** What a Dockerfile says about the process of its image. */
import { posix } from 'node:path';
import { attempt, list, string } from '../repository.ts';
import { type Env, interpolate } from './env-file.ts';
import { quoted } from './shell.ts';

export interface Image {
  base: string;
  workdir: string;
  /** Shell text, as is `command`. */
  entrypoint: string;
  command: string;
  env: Env;
  ports: string[];
  /** What any stage copies from the build context. */
  readonly copies: { readonly from: string; readonly to: string }[];
}

/** The line that starts a here-document, and then its text. */
const heredoc = /^([ \t]*(?:RUN|COPY|ADD)\b.*<<-?["']?(\w+).*)\n(?:.*\n)*?\t*\2$/gim;
/** Unlike in a shell, `;`, `&`, `#` and brackets are part of a word. */
const wordPatterns = {
  '\\': /(?:"(?:\\.|[^"\\])*"|'[^']*'|\$\{[^}]*\}|\\.|\S)+/g,
  '`': /(?:"(?:`.|[^"`])*"|'[^']*'|\$\{[^}]*\}|`.|\S)+/g,
};

/** Removes quotes and escapes, and replaces variables outside single quotes. */
function expanded(word: string, escapeSign: string, env: Env): string {
  let quote = '';
  const token = new RegExp(
    `\\${escapeSign}[^']|\\$(?:\\w+|\\{(?:[^{}]|\\{[^{}]*\\})*\\})|\\${escapeSign}?'|"`,
    'g',
  );
  return word.replace(token, (text) => {
    if (quote === "'" ? text.endsWith("'") : text === (quote || text.match(/^["']/)?.[0])) {
      quote = quote ? '' : text;
      return text.slice(0, -1);
    }
    if (quote === "'" || text === "'") return text;
    if (text[0] === '$') return interpolate(text, env);
    return quote && !`"$${escapeSign}`.includes(text[1]!) ? text : text.slice(1);
  });
}

/** The stage named `target`, or else the last one. */
export function readDockerfile(text: string, buildArgs: Env = {}, target = ''): Image {
  const empty: Image = {
    base: '',
    workdir: '/',
    entrypoint: '',
    command: '',
    env: {},
    ports: [],
    copies: [],
  };
  const stages = new Map<string, Image>();
  let args: Env = {};
  let image = { ...empty };
  const escapeSign = /^(?:#.*\n)*?#\s*escape\s*=\s*`/i.test(text) ? '`' : '\\';
  const joined = text
    .replace(/^[ \t]*(#.*)?\n/gm, '')
    .replace(new RegExp(`\\${escapeSign}[ \\t]*\\n`, 'g'), '')
    .replace(heredoc, '$1');
  for (const [, keyword = '', rest = ''] of joined.matchAll(/^[ \t]*(\w+)[ \t]+(.*)/gm)) {
    const array = rest.startsWith('[')
      ? attempt(() => list(JSON.parse(rest)).map(string))
      : undefined;
    const expand = (word: string): string =>
      expanded(word, escapeSign, { ...args, ...buildArgs, ...image.env });
    const words = array ?? (rest.match(wordPatterns[escapeSign]) ?? []).map(expand);
    const operands = words.filter((word) => !word.startsWith('--'));
    const [first = '', , alias] = operands;
    switch (keyword.toUpperCase()) {
      case 'FROM':
        image = { ...(stages.get(first) ?? { ...empty, base: first }) };
        if (alias !== undefined) stages.set(alias, image);
        break;
      case 'ARG':
        args = { ...args, ...assignments(words) };
        break;
      case 'ENV':
        image.env = {
          ...image.env,
          ...(first.includes('=')
            ? assignments(words)
            : { [first]: expand(rest.replace(/^\S+\s*/, '').trimEnd()) }),
        };
        break;
      case 'WORKDIR':
        image.workdir = posix.resolve(image.workdir, first);
        break;
      case 'EXPOSE':
        image.ports = [...image.ports, ...words];
        break;
      case 'ADD':
      case 'COPY':
        if (rest.includes('--from=')) break;
        for (const from of operands.slice(0, -1))
          image.copies.push({ from, to: posix.resolve(image.workdir, operands.at(-1)!) });
        break;
      case 'ENTRYPOINT':
        image.entrypoint = array ? quoted(array) : rest;
        break;
      case 'CMD':
        image.command = array ? quoted(array) : rest;
    }
  }
  return stages.get(target) ?? image;
}

const assignments = (words: readonly string[]): Env =>
  Object.fromEntries(
    words.filter((word) => word.includes('=')).map((word) => word.split(/=(.*)/s)),
  );
