/**
 * Finds imports that cannot load, without running anything. It follows the static imports and the
 * unconditional top-level `require` calls of user files. A package is only checked as far as its
 * entry file: what it requires may be optional.
 */

import { getOrCreate } from '../../base/collections.ts';
import { dirname, relative } from '../../base/paths.ts';
import { projectCache } from '../../base/project-cache.ts';
import { detectRuntime, resolvers } from '../runtimes/detect.ts';
import type { RuntimeName } from '../runtimes/markers.ts';
import { isUserFile } from '../source/sites.ts';
import { readSource } from '../source/source.ts';
import { siteOfSyntaxError } from '../source/syntax-error.ts';
import { refusalOfOldPackage } from '../stand-ins/versions.ts';
import { isCompiled } from '../typescript/compiled-files.ts';
import { addonOutput } from './addon-failure.ts';
import { builtinModules, mayExport } from './builtin-names.ts';
import { type Import, type Links, linksOf } from './links.ts';
import { readText, realPath } from './package-files.ts';
import { type Replacements, withReplacements } from './replacements.ts';
import {
  entryPath,
  formatOf,
  isUnresolved,
  packageAround,
  type Resolved,
  resolve,
} from './resolve.ts';
import { notGenerated } from './unbuilt.ts';

export interface ImportCheckOptions {
  /** Specifiers that the program is given by `provide`. */
  readonly provided?: readonly string[];
  readonly modules?: Replacements | undefined;
  readonly runtime?: RuntimeName | undefined;
}

/** By entry and options: null, or the error. */
const results = projectCache<Error | null>();

/** Throws an error that names the file, the line, the specifier and the remedy. */
export function checkImports(
  entry: string | URL,
  { provided = [], runtime, modules = {} }: ImportCheckOptions = {},
): void {
  const path = realPath(entryPath(entry));
  const key = [path, runtime, JSON.stringify(modules), ...provided].join('\n');
  if (!results.has(key)) {
    try {
      const plain = resolvers[runtime ?? detectRuntime(path)];
      new ImportCheck(path, provided, withReplacements(plain, modules, path)).file(path);
      results.set(key, null);
    } catch (error) {
      results.set(key, error as Error);
    }
  }
  const error = results.get(key);
  if (error) throw error;
}

class ImportCheck {
  readonly #root: string;
  readonly #provided: readonly string[];
  readonly #resolver: typeof resolve;
  readonly #links = new Map<string, Links>();
  readonly #checked = new Set<string>();

  constructor(entry: string, provided: readonly string[], resolver: typeof resolve) {
    this.#resolver = resolver;
    this.#root = packageAround(entry)?.directory ?? dirname(entry);
    this.#provided = provided;
  }

  file(path: string): void {
    if (this.#checked.has(path)) return;
    this.#checked.add(path);
    for (const link of this.#linksOf(path).imports) {
      if (!this.#provided.includes(link.specifier)) this.#import(link, path);
    }
  }

  #import(link: Import, from: string): void {
    const fail = (problem: string): never => {
      const at = readSource(from).source.original(link.line, link.column);
      const place = at === null ? this.#name(from) : `${this.#name(at.file)}:${at.line}`;
      throw new Error(`${place}: cannot import '${link.specifier}': ${problem}`);
    };
    if (link.way === 'require' && addonOutput.test(link.specifier)) return;
    const found = this.#resolve(link, from);
    const resolved = typeof found === 'string' ? fail(found) : found;
    // TypeScript may import a type without saying so, which no file exports at run time.
    const names = isCompiled(from) ? link.usedNames : link.names;
    if (resolved.is === 'builtin') {
      if (link.specifier === 'bun') return;
      if (!builtinModules.has(resolved.name)) fail('Node 26 has no such module. Check its name.');
      const unknown = names.find((name) => !mayExport(resolved.name, name));
      if (unknown !== undefined)
        fail(`it has no export named '${unknown}' in Node 26. Check the name.`);
      return;
    }
    const { path } = resolved;
    if (formatOf(path) === 'native') return;
    const refusal = refusalOfOldPackage(path);
    if (refusal !== null) fail(`${refusal.message}.`);
    if (link.specifier === '@prisma/client' && readText(path).includes('.prisma/client')) {
      const generated = this.#resolve({ specifier: '.prisma/client', way: 'require' }, path);
      if (typeof generated === 'string') fail(generated);
      // Installing the package leaves a placeholder there.
      else if (generated.is === 'file' && readText(generated.path).includes('did not initialize'))
        fail(notGenerated);
    }
    if (formatOf(path) === 'json') {
      const problem = jsonProblem(path);
      if (problem !== null) fail(`${this.#name(path)} is not valid JSON (${problem}). Fix it.`);
      return;
    }
    if (isUserFile(path)) this.file(path);
    const missing = names.find((name) => this.#exports(path, name, new Set()) === false);
    if (missing !== undefined) {
      fail(`it has no export named '${missing}'. Check the name, or the package's version.`);
    }
  }

  /** The module, or why there is none. */
  #resolve(link: Pick<Import, 'specifier' | 'way'>, from: string): Resolved | string {
    try {
      return this.#resolver(link.specifier, from, link.way);
    } catch (error) {
      const { problem } = error as { problem?: string };
      if (problem === undefined && !isUnresolved(error)) throw error;
      return problem ?? notFound(link, from);
    }
  }

  /** Null when that cannot be known without running the file. */
  #exports(path: string, name: string, seen: Set<string>): boolean | null {
    if (seen.has(path)) return false;
    seen.add(path);
    if (/\.(json|node)$/.test(path)) return null;
    const { exports } = this.#linksOf(path);
    if (exports === null) return null;
    if (exports.names.includes(name)) return true;
    const found = (name === 'default' ? [] : exports.stars).map((specifier) => {
      const target = this.#resolve({ specifier, way: 'import' }, path);
      return typeof target !== 'string' && target.is === 'file'
        ? this.#exports(target.path, name, seen)
        : null;
    });
    return found.includes(true) || (found.includes(null) ? null : false);
  }

  #linksOf(path: string): Links {
    try {
      return getOrCreate(this.#links, path, () => linksOf(path));
    } catch (error) {
      const site = siteOfSyntaxError(error);
      if (site === null) throw error;
      const problem = (error as Error).message.replace(/\.? \(in .*\)$/s, '');
      const place = `${this.#name(site.file)}:${site.line}`;
      throw new Error(`${place}: syntax error: ${problem}. Fix this line: ${site.text}`);
    }
  }

  #name(path: string): string {
    return relative(this.#root, path);
  }
}

function tryToResolve(link: Pick<Import, 'specifier' | 'way'>, from: string): Resolved | null {
  try {
    return resolve(link.specifier, from, link.way);
  } catch (error) {
    if (isUnresolved(error)) return null;
    throw error;
  }
}

function notFound({ specifier, way }: Pick<Import, 'specifier' | 'way'>, from: string): string {
  const [, forDeno, forBun] = /^(?:(npm|jsr|https?):|(bun)(?::|$))/.exec(specifier) ?? [];
  if (forDeno ?? forBun) return `set runtime: '${forBun ?? 'deno'}' on the machine.`;
  if (way === 'import' && tryToResolve({ specifier, way: 'require' }, from) !== null) {
    return 'it resolves only for `require`. In an ES module, name the file with its extension.';
  }
  if (/^(\.|\/|file:)/.test(specifier)) return 'there is no such file. Check the path.';
  if (specifier.startsWith('#')) return 'no file matches it. Check "imports" in package.json.';
  const name = specifier.split('/', specifier.startsWith('@') ? 2 : 1).join('/');
  const isInstalled = [name, `${name}/package.json`].some(
    (other) => tryToResolve({ specifier: other, way: 'require' }, from) !== null,
  );
  if (isInstalled) return `the package ${name} does not export it. Check the path and the version.`;
  const alias = isCompiled(from)
    ? '. An alias needs "paths" in tsconfig.json; a package with only types needs `import type`'
    : '';
  return `the package is not installed. Run \`npm install ${name}\`${alias}.`;
}

function jsonProblem(path: string): string | null {
  try {
    JSON.parse(readText(path));
    return null;
  } catch (error) {
    return (error as Error).message;
  }
}
