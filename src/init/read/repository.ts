/** Bounded access to the files of a project. A file that cannot be parsed becomes an obstacle. */
import { spawnSync } from 'node:child_process';
import { closeSync, openSync, readdirSync, readFileSync, readSync, statSync } from 'node:fs';
import { type ParseError, parse } from 'jsonc-parser';
import { basename, dirname, join, relative } from '../../base/paths.ts';
import { anyOf } from '../../base/patterns.ts';
import { parseYaml } from '../../formats/yaml.ts';
import { isFile } from '../../node-runtime/loader/package-files.ts';
import { decodeText, isMisencoded } from '../../node-runtime/loader/text-encoding.ts';
import type { Obstacle } from './project.ts';
import { Secrets } from './variables/secrets.ts';

export type Fields = Record<string, unknown>;

const maxEntries = 50_000;
const maxFileBytes = 2 * 1_048_576;
const skipped = /^(\.(?!docker$).*|node_modules|dist|build|out|coverage|vendor|venv|target)$/;
const sideFolder = anyOf(
  /\/(_*(tests?|mocks?|fixtures?)_*|([^/]*-)?e2e|load-?tests?)\//,
  /\/(examples?|docs?|bench(marks?)?|tools|templates?)\//,
  /\.(test|spec|d)\.\w+$/,
);

export class Repository {
  readonly root: string;
  /** The shallowest first. Links are not followed. */
  readonly files: string[] = [];
  readonly obstacles: Obstacle[] = [];
  /** What may hold variables and was not read, each with why. */
  readonly skipped = new Set<string>();
  readonly secrets = new Secrets();
  readonly #parsed = new Map<string, Fields>();

  constructor(root: string) {
    this.root = root;
    const folders = [root];
    for (const folder of folders) {
      if (folders.length + this.files.length > maxEntries) {
        this.report(
          `Only the first ${maxEntries} files were read.`,
          'Run init in the folder that holds the services.',
        );
        break;
      }
      const entries = attempt(() => readdirSync(folder, { withFileTypes: true })) ?? [];
      for (const entry of entries.sort((a, b) => (a.name < b.name ? -1 : 1))) {
        if (entry.isFile()) this.files.push(join(folder, entry.name));
        else if (entry.isDirectory() && !skipped.test(entry.name))
          folders.push(join(folder, entry.name));
      }
    }
  }

  /** The files whose path, as `/src/a.ts` from `folder`, matches. Tests and examples are left out. */
  find(pattern: RegExp, folder: string = this.root): string[] {
    return this.files.filter((file) => {
      const path = file.slice(folder.length);
      return isInside(file, folder) && pattern.test(path) && !sideFolder.test(path);
    });
  }

  /** With `\n` for line ends and no byte order mark. Empty if the file is missing. */
  text(path: string): string {
    if (!isFile(path)) return '';
    const bytes = attempt(() =>
      statSync(path).size > maxFileBytes ? undefined : readFileSync(path),
    );
    if (bytes === undefined) {
      this.report(
        `${this.relative(path)} was not read.`,
        'Make it readable and smaller than 2 MiB.',
      );
      return '';
    }
    const text = decodeText(bytes).replace(/\r\n?/g, '\n');
    if (
      /\benv\b|dockerfile|\.ya?ml$/i.test(basename(path)) &&
      isMisencoded(text.replace(/#.*/g, ''))
    )
      this.report(`${this.relative(path)} is not valid UTF-8.`, 'Save it in that encoding.');
    return text.replace(/\p{Cs}/gu, '\ufffd');
  }

  /** The text of a program. Empty if it is compiled. */
  script(path: string): string {
    return isFile(path) && attempt(() => isBinary(path)) ? '' : this.text(path);
  }

  /** A JSON or YAML file. Empty if it is missing or invalid. */
  data(path: string): Fields {
    if (!this.#parsed.has(path)) this.#parsed.set(path, fields(this.#parse(path)));
    return this.#parsed.get(path)!;
  }

  manifest(folder: string): Fields {
    return this.data(join(folder, 'package.json'));
  }

  /** `folder` and the folders above it, up to the root. */
  upFrom(folder: string): string[] {
    const isTop = folder === this.root || !isInside(folder, this.root);
    return isTop ? [folder] : [folder, ...this.upFrom(dirname(folder))];
  }

  /** The folder of the package that a file belongs to. */
  packageOf(file: string): string {
    const folders = this.upFrom(dirname(file));
    return folders.find(isPackage) ?? folders.at(-1)!;
  }

  isIgnored(path: string): boolean {
    return isIgnored(path) && !isIgnored(this.root);
  }

  relative(path: string): string {
    return relative(this.root, path) || '.';
  }

  report(
    problem: string,
    remedy: string,
    service: string | null = null,
    isSuspected = false,
  ): void {
    if (!this.obstacles.some((one) => one.problem === problem && one.service === service))
      this.obstacles.push({ service, problem, remedy, isSuspected });
  }

  /** The parsers' messages are not passed on, because they quote text that may be a secret. */
  #parse(path: string): unknown {
    const text = this.text(path);
    const isYaml = /\.ya?ml$/.test(path);
    const { value, errorLine } = attempt(() =>
      isYaml ? firstDocument(text) : parseJson(text),
    ) ?? {
      errorLine: 1,
    };
    if (errorLine === undefined) return value;
    this.report(
      `${this.relative(path)}:${errorLine} cannot be read as ${isYaml ? 'YAML' : 'JSON'}.`,
      'Fix the file and run init again.',
    );
    return undefined;
  }
}

/** Whether a file starts as an ELF or Mach-O program does. */
function isBinary(path: string): boolean {
  const start = Buffer.alloc(4);
  const file = openSync(path, 'r');
  try {
    readSync(file, start);
  } finally {
    closeSync(file);
  }
  return /^(7f454c46|cffaedfe|cafebabe)$/.test(start.toString('hex'));
}

interface Parsed {
  readonly value?: unknown;
  readonly errorLine: number | undefined;
}

export function parseJson(text: string): Parsed {
  const errors: ParseError[] = [];
  const value: unknown = parse(text, errors, { allowTrailingComma: true, allowEmptyContent: true });
  return { value, errorLine: errors[0] && text.slice(0, errors[0].offset).split('\n').length };
}

function firstDocument(text: string): Parsed {
  const [document] = parseYaml(text, 'typed');
  return { value: document?.data, errorLine: document?.errors[0]?.line };
}

/** False without git. The option keeps the repository's configuration from starting a program. */
export const isIgnored = (path: string): boolean =>
  spawnSync('git', ['-c', 'core.fsmonitor=false', 'check-ignore', '-q', path], {
    cwd: dirname(path),
  }).status === 0;

export function attempt<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}

export const isPackage = (folder: string): boolean =>
  ['package.json', 'deno.json', 'deno.jsonc'].some((name) => isFile(join(folder, name)));
export const isInside = (path: string, folder: string): boolean =>
  path === folder || path.startsWith(`${folder}/`);
export const unique = <T>(values: readonly T[]): T[] => [...new Set(values)];

// A project's files may hold anything. These read a value of the wrong type as an empty one.
export const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
export const fields = (value: unknown): Fields => (isFields(value) ? value : {});
export const list = (value: unknown): unknown[] => [value ?? []].flat();
export const string = (value: unknown): string =>
  ['string', 'number', 'boolean'].includes(typeof value) ? String(value) : '';
