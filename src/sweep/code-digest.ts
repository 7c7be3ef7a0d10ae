/**
 * Digests that show whether two machines, or two runs, test the same code. They depend on contents
 * only, not on where the project is checked out.
 *
 * Sources are scanned as text: every quoted import specifier and every quoted name of an existing
 * file counts. A path that a program computes at run time is left to `read-files.ts`.
 */

import { createHash, type Hash } from 'node:crypto';
import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import {
  dirname,
  fileURLToPath,
  isInstalled,
  join,
  nativePath,
  portablePath,
  resolve as resolvePath,
} from '../base/paths.ts';
import { projectCache } from '../base/project-cache.ts';
import { isFile, readText, realPath } from '../node-runtime/loader/package-files.ts';
import { packageAround, resolve } from '../node-runtime/loader/resolve.ts';
import { cwdOf } from '../processes/launch.ts';
import { packageRoot, stockFolder } from './self.ts';
import type { AnyScenario } from './systems.ts';
import { isKafka } from './systems.ts';

const specifiers = /\b(?:from|import|require)\s*(?:\(\s*)?['"`]([^'"`\s]{1,300})['"`]/g;
const fileNames = /['"`]([\w./-]{0,300}\.[a-z]\w{0,9})['"`]/gi;
const sourceName = /\.[cm]?[jt]sx?$/;
/** Of a larger data file only the size counts. */
const mostDataBytes = 64 * 1_048_576;

/** A process keeps the modules that it has loaded, so it also keeps their digest. */
const digests = projectCache<string>();

const covered = projectCache<true>();

/** Whether the digest of a scenario in this process covers the file. */
export const isCovered = (path: string): boolean => covered.has(path);

/** Covers the scenario's values, its file, its services, their imports and package versions. */
export function scenarioDigest(file: string, scenario: AnyScenario): string {
  const known = digests.get(file);
  if (known !== undefined) return known;
  const walk = new Walk();
  for (const value of Object.values(scenario)) walk.hash.update(portable(value));
  if (dirname(file) !== portablePath(stockFolder)) walk.file(file);
  const { machines = {}, load = [] } = isKafka(scenario) ? scenario : {};
  const entries = Object.values(machines).flatMap(({ envFiles = [], modules = {}, ...one }) => [
    one.entry,
    one.previousEntry,
    ...envFiles,
    ...(one.command ?? []).map((word) => resolvePath(cwdOf(one), word)),
    ...Object.values(modules),
  ]);
  const data = load.map((one) => one.file);
  for (const given of [...entries, ...data]) {
    const text = String(given ?? '');
    if (text !== '') walk.file(text.startsWith('file:') ? fileURLToPath(text) : resolvePath(text));
  }
  const digest = walk.hash.digest('hex').slice(0, 16);
  digests.set(file, digest);
  return digest;
}

/** Values can come from the environment, so they count in addition to the source text. */
function portable(value: unknown): string {
  try {
    const text = JSON.stringify(value, (key, one) =>
      ['entry', 'cwd', 'file', 'system'].includes(key) ? undefined : one,
    );
    return String(text).replaceAll(process.cwd(), '.');
  } catch {
    return 'not JSON';
  }
}

const ownFolders = ['src', 'dist/src'].map((name) => join(packageRoot, name, '/'));

class Walk {
  readonly hash: Hash = createHash('sha256');
  readonly #seen = new Set<string>();

  file(given: string): void {
    try {
      this.#file(given);
    } catch {
      // If a trial needs this file, it reports the error.
      this.hash.update('\0unreadable');
    }
  }

  #file(given: string): void {
    if (!isFile(given)) return;
    const path = realPath(given);
    if (ownFolders.some((folder) => path.startsWith(folder)) || !this.#isNew(path)) return;
    covered.set(path, true);
    const directory = packageAround(path)?.directory;
    if (isInstalled(path)) {
      this.hash.update(readText(path));
      if (directory !== undefined) this.#package(directory);
    } else if (sourceName.test(path)) this.#source(path, directory ?? dirname(path));
    else {
      const { size } = statSync(nativePath(path));
      this.hash
        .update(`\0${size}\0`)
        .update(size > mostDataBytes ? '' : readFileSync(nativePath(path)));
    }
  }

  #source(path: string, root: string): void {
    // The loader's cache makes sure that trials of this process run the text that is hashed here.
    const text = readText(path);
    this.hash.update(`\0${text.length}\0${text}`);
    for (const [, specifier] of text.matchAll(specifiers)) {
      if (/^(dotenv|@nestjs\/config)(\/|$)/.test(specifier!)) this.file(join(root, '.env'));
      if (!/^ordeal(\/|$)/.test(specifier!)) this.file(resolved(specifier!, path));
    }
    for (const [, name] of text.matchAll(fileNames)) {
      if (name!.startsWith('/')) continue;
      for (const base of [dirname(path), root]) this.file(resolvePath(base, name!));
    }
    this.file(join(root, 'tsconfig.json'));
  }

  /** The installed version of a package, and of everything that it depends on. */
  #package(folder: string): void {
    const directory = portablePath(realpathSync(nativePath(folder)));
    if (!this.#isNew(directory)) return;
    const { name, version, dependencies } = JSON.parse(readText(join(directory, 'package.json')));
    this.hash.update(`\0${name}@${version}`);
    // A package.json without a name only sets the module type of a subfolder.
    const outer = name === undefined ? packageAround(directory)?.directory : undefined;
    if (outer !== undefined) this.#package(outer);
    for (const dependency of Object.keys(dependencies ?? {})) {
      const found = installed(dependency, directory);
      if (found !== null) this.#package(found);
    }
  }

  #isNew(path: string): boolean {
    return this.#seen.size < this.#seen.add(path).size;
  }
}

/** By specifier, the files that the text of a module imports. A built-in module has no path. */
export const importsIn = (text: string, path: string): Map<string, string> =>
  new Map([...text.matchAll(specifiers)].map(([, name]) => [name!, resolved(name!, path)]));

/** Empty for a built-in module, and for text that only looks like an import. */
function resolved(specifier: string, from: string): string {
  for (const way of ['import', 'require'] as const) {
    try {
      const found = resolve(specifier, from, way);
      return found.is === 'file' ? found.path : '';
    } catch {
      // It may resolve the other way.
    }
  }
  return '';
}

function installed(name: string, from: string): string | null {
  const directory = join(from, 'node_modules', name);
  if (existsSync(nativePath(join(directory, 'package.json')))) return directory;
  return dirname(from) === from ? null : installed(name, dirname(from));
}
