/** What a Dockerfile says about the process of its image. */
import { posix } from 'node:path';
import { DockerfileParser } from 'dockerfile-ast';
import * as shlex from 'shlex';
import { type Env, interpolate, unquote, wordsOf } from './shell.ts';

export interface Image {
  base: string;
  workdir: string;
  /** Shell text, as is `command`. */
  entrypoint: string;
  command: string;
  env: Env;
  /** The line that sets each variable of `env`. */
  lines: Record<string, number>;
  ports: string[];
  /** What any stage copies from the build context. With `isFolder`, a file goes into `to`. */
  readonly copies: { readonly from: string; readonly to: string; readonly isFolder?: true }[];
  /** The paths that any stage copies from another. */
  readonly copiedFromStages: string[];
  /** The shell text of each RUN, in any stage. */
  readonly runs: string[];
}

export interface Build {
  readonly args?: Env;
  /** The stage to read. The default is the last one. */
  readonly target?: string;
  /** The text for a reference to a variable that has no value. */
  unset?(name: string): string;
  /** Called for an ENV with a word that assigns nothing. */
  onMalformed?(line: number): void;
}

export function readDockerfile(text: string, build: Build = {}): Image {
  const empty = { base: '', workdir: '/', entrypoint: '', command: '', env: {}, lines: {} };
  const start: Image = { ...empty, ports: [], copies: [], copiedFromStages: [], runs: [] };
  const stages = new Map<string, Image>();
  const file = DockerfileParser.parse(text);
  const sign = file.getEscapeCharacter();
  let [args, image] = [{} as Env, { ...start }];
  for (const instruction of file.getInstructions()) {
    const rest = instruction.getArgumentsContent() ?? '';
    const line = instruction.getRange().start.line + 1;
    const known = { ...args, ...build.args, ...image.env };
    const expand = (word: string): string =>
      unquote(word, (one) => interpolate(one, known, build.unset), sign);
    const array = arrayIn(rest);
    const words = array ?? wordsOf(rest, sign).map(expand);
    const [first = '', , alias] = words;
    switch (instruction.getKeyword()) {
      case 'FROM':
        image = { ...(stages.get(first.toLowerCase()) ?? { ...start, base: first }) };
        if (alias !== undefined) stages.set(alias.toLowerCase(), image);
        break;
      case 'ARG':
        args = { ...args, ...assignments(words) };
        break;
      case 'ENV': {
        // The old form, `ENV name value`, sets one variable to the rest of the line.
        const old = `${first}=${expand(rest.replace(/^\S+\s*/, '').trimEnd())}`;
        const pairs = first.includes('=') ? words : [old];
        if (!pairs.every((one) => one.includes('='))) build.onMalformed?.(line);
        const set = assignments(pairs);
        image.env = { ...image.env, ...set };
        for (const name of Object.keys(set)) image.lines = { ...image.lines, [name]: line };
        break;
      }
      case 'WORKDIR':
        image.workdir = posix.resolve(image.workdir, first);
        break;
      case 'EXPOSE':
        image.ports = [...image.ports, ...words];
        break;
      case 'ADD':
      case 'COPY':
        for (const from of words.slice(0, -1))
          if (/\s--from=/.test(instruction.getTextContent())) image.copiedFromStages.push(from);
          else
            image.copies.push({
              from,
              to: posix.resolve(image.workdir, words.at(-1)!),
              ...(/[/.]$/.test(words.at(-1)!) && { isFolder: true }),
            });
        break;
      case 'RUN':
        image.runs.push(array ? shlex.join(array) : interpolate(rest, known));
        break;
      case 'ENTRYPOINT':
        image.entrypoint = array ? shlex.join(array) : rest;
        break;
      case 'CMD':
        image.command = array ? shlex.join(array) : rest;
    }
  }
  return stages.get(build.target?.toLowerCase() ?? '') ?? image;
}

/** Docker reads a malformed array as shell text. */
function arrayIn(text: string): string[] | undefined {
  try {
    return text.startsWith('[') ? (JSON.parse(text) as unknown[]).map(String) : undefined;
  } catch {
    return undefined;
  }
}

const assignments = (words: readonly string[]): Env =>
  Object.fromEntries(
    words.filter((word) => word.includes('=')).map((word) => word.split(/=(.*)/s)),
  );
