/** Searches the source and configuration files of one service for lines. */

import { anyOf } from '../../base/patterns.ts';
import { absolutePath, entriesOnce, readOnce } from '../../node-runtime/loader/package-files.ts';
import type { SourceSite } from '../../node-runtime/probe/probe.ts';
import { foldersAbove } from '../../node-runtime/runtimes/markers.ts';
import type { OwnMachine } from '../../services/context/machines.ts';
import { brief } from '../../services/story/brief.ts';

const code = /^\.([cm]?[jt]s|py|go|java|kt|scala|rb|cs|rs|php|exs?|sh)$/;
const nodeCode = /^\.[cm]?[jt]s$/;
const configuration = /\.(properties|ya?ml|json|toml|ini|conf|cfg|env)$|^\.env\b/;
/** Libraries, build output, tests and Ordeal's own reports. */
const foreignFolder = anyOf(
  /^(\..*|node_modules|vendor|(site|dist)-packages|venv|__\w+__)$/,
  /^(target|build|dist|out|reports|tests?)$/,
);
const foreignFile = /[._](test|spec)\.|^test_|Tests?\.|-lock\.|\.(example|sample)\b/;
const noStatement = /^\s*(#|\/\/|\/?\*|;|import\b|from \S+ import\b)/;
/** The value on such a line is only a default. */
const readsVariable = /\benv\b|environ|getenv|getProperty|\$\{/i;
const envFile = /(^|[/\\])\.env\b[^/\\]*$|\.env$/;
const [mostEntries, mostBytes, mostFileBytes] = [20_000, 32 << 20, 256 << 10];
const mostColumns = 120;

const extensionOf = (file: string): string => /\.\w+$/.exec(file)?.[0] ?? '';

/** `path` may be absolute. */
export const pathIn = (folder: string, path: string): string =>
  absolutePath(/^(\/|[a-z]:\\)/i.test(path) ? path : `${folder}/${path}`);

interface Line {
  readonly file: string;
  readonly line: number;
  readonly text: string;
}

export class ProjectLines {
  readonly #lines: Line[] = [];
  readonly #isUsed: (file: string) => boolean;
  /** It has read some lines, and no limit of size has left out a source file. */
  readonly isComplete: boolean;

  /** `seen` are the files in which the story has seen the service run. */
  constructor({ entry, cwd, command = [], args = [] }: OwnMachine, seen: readonly string[]) {
    const start = entry === undefined ? undefined : absolutePath(entry);
    const folder = cwd === undefined && start ? foldersAbove(start)[0]! : absolutePath(cwd ?? '.');
    const named = [...command, ...args].map((word) => pathIn(folder, word));
    const used = new Set([...seen, ...named, ...(start ? [start] : [])]);
    this.#isUsed = (file) => used.has(file);
    const language = new Set(
      [...used].map((one) => extensionOf(one)).filter((one) => code.test(one)),
    );
    const isSource = (name: string): boolean => {
      const extension = extensionOf(name);
      if (start !== undefined) return nodeCode.test(extension);
      // A shell script can start a program in any language, so then all source files count.
      // JavaScript always counts, because the scenario file may set the value in `env`.
      const isOwn = language.size === 0 || language.has('.sh') || language.has(extension);
      return code.test(extension) && (isOwn || nodeCode.test(extension));
    };
    const { files, isCut } = filesIn(folder, (name) => isSource(name) || configuration.test(name));
    for (const file of files)
      for (const [at, text] of textOf(file).split(/\r?\n/).entries())
        if (text.length < 2_000 && !noStatement.test(text))
          this.#lines.push({ file, line: at + 1, text });
    this.isComplete = this.#lines.length > 0 && !isCut;
  }

  /**
   * If a file in which the service is known to run matches, other source files are left out: they
   * may belong to another service in the same folder.
   */
  matching(pattern: RegExp, except?: RegExp): SourceSite[] {
    const all = this.#lines.filter(({ text }) => pattern.test(text));
    const isKnown = all.some(({ file }) => this.#isUsed(file));
    return all
      .filter(({ file }) => !isKnown || this.#isUsed(file) || !code.test(extensionOf(file)))
      .filter(({ text }) => {
        const value = valueIn(text, pattern);
        return !except?.test(value) || readsVariable.test(value);
      })
      .map((one) => ({ file: one.file, line: one.line, column: 1, text: shown(one, pattern) }));
  }
}

/** The match and what follows it, up to the next setting on the same line. */
function valueIn(text: string, pattern: RegExp): string {
  const from = text.slice(text.search(pattern));
  const next = /,\s*["']?[\w.-]+["']?\s*[:=](?!=)/.exec(from)?.index;
  return `${/\w*$/.exec(text.slice(0, text.length - from.length))![0]}${from.slice(0, next)}`;
}

/** It redacts the whole line first, and then keeps the part around the match. */
function shown({ file, text }: Line, pattern: RegExp): string {
  // A file of variables often has secrets. The value of a setting is a number or a few words.
  const isPlain =
    !envFile.test(file) || /^[^=]*=\s*["']?(-?\d{1,9}|[a-z_.-]{0,30})["']?\s*$/i.test(text);
  const line = brief(isPlain ? text : text.replace(/=.*/, '=…'), Infinity);
  const from = line.length <= mostColumns ? 0 : Math.max(0, line.search(pattern) - 20);
  return `${from > 0 ? '…' : ''}${brief(line.slice(from), mostColumns)}`;
}

function textOf(file: string): string {
  try {
    return readOnce(file);
  } catch {
    return '';
  }
}

/** The shallowest first. `isCut`: a limit has ended the search, or has left out a source file. */
function filesIn(
  root: string,
  isWanted: (name: string) => boolean,
): { files: string[]; isCut: boolean } {
  const [folders, files] = [[root], [] as string[]];
  let [entries, bytes, isCut] = [0, 0, false];
  for (const folder of folders) {
    const found = entriesOnce(folder);
    // `pip install --target` can put libraries into any folder.
    if (folder !== root && found.some(({ name }) => /\.dist-info$|^pyvenv\.cfg$/.test(name)))
      continue;
    for (const { name, isFolder, size } of found) {
      if (++entries > mostEntries || bytes > mostBytes) return { files, isCut: true };
      if (isFolder && !foreignFolder.test(name)) folders.push(pathIn(folder, name));
      if (isFolder || !isWanted(name) || foreignFile.test(name)) continue;
      if (size > mostFileBytes) {
        isCut ||= code.test(extensionOf(name));
        continue;
      }
      files.push(pathIn(folder, name));
      bytes += size;
    }
  }
  return { files, isCut };
}
