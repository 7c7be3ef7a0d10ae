/** What a Dockerfile says about the process of its image. */
import { posix } from 'node:path';
import { attempt, list, string } from '../repository.ts';
import { type Env, interpolate } from './env-file.ts';
import { quoted, wordsIn } from './shell.ts';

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
  const joined = text.replace(/^[ \t]*#.*\n/gm, '').replace(/\\[ \t]*\n/g, ' ');
  for (const [, keyword = '', rest = ''] of joined.matchAll(/^[ \t]*(\w+)[ \t]+(.*)/gm)) {
    const array = rest.startsWith('[')
      ? attempt(() => list(JSON.parse(rest)).map(string))
      : undefined;
    const words = array ?? wordsIn(interpolate(rest, { ...args, ...buildArgs, ...image.env }));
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
          ...(first.includes('=') ? assignments(words) : { [first]: words.slice(1).join(' ') }),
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
