/**
 * Where a specifier leads, as Node resolves it: relative paths, `exports` and `imports` of
 * packages, their `main`, folders with an index, endings that CommonJS leaves out. TypeScript
 * files also resolve as the compiler does: by tsconfig paths, without extensions, `.js` for `.ts`.
 */

import { exports as exportsOf, imports as importsOf } from 'resolve.exports';
import { getOrCreate } from '../../base/collections.ts';
import {
  dirname,
  extname,
  fileURLToPath,
  join,
  pathToFileURL,
  portablePath,
  resolve as resolvePath,
} from '../../base/paths.ts';
import { projectCache } from '../../base/project-cache.ts';
import { isUserFile } from '../source/sites.ts';
import { isCompiled } from '../typescript/compiled-files.ts';
import { aliasesOf } from '../typescript/tsconfig.ts';
import { builtinNames } from './builtin-names.ts';
import { isDirectory, isFile, readText, realPath } from './package-files.ts';
import { refusedImport } from './refused.ts';
import { generatorAdvice, sourceCandidates } from './unbuilt.ts';

export type Way = 'require' | 'import';
export type Format = 'commonjs' | 'module' | 'json' | 'native';

/** A module of the runtime, by its name without `node:`, or a file. */
export type Resolved = { readonly is: 'builtin'; readonly name: string } | ResolvedFile;
/** `suffix`: the query and fragment of an import, which make another instance of the module. */
type ResolvedFile = { readonly is: 'file'; readonly path: string; readonly suffix?: string };

export interface PackageDescription {
  readonly directory: string;
  readonly name?: string;
  readonly version?: string;
  readonly main?: string;
  readonly type?: string;
  readonly exports?: unknown;
  readonly imports?: unknown;
  readonly _moduleAliases?: Readonly<Record<string, unknown>>;
}

const endings = ['', '.js', '.json', '.node', '.cjs', '.mjs', '.ts', '.tsx'];
const sourceEndings: Readonly<Record<string, readonly string[]>> = {
  '.js': ['.ts', '.tsx'],
  '.jsx': ['.tsx'],
  '.mjs': ['.mts'],
  '.cjs': ['.cts'],
};
const relative = /^(\.{1,2}(\/|$)|\/)/;
const folderName = /(^|\/)\.{0,2}$/;
export const packageName = /^(@[^/]+\/[^/]+|[^@/][^/]*)(\/.*)?$/;
const packages = projectCache<PackageDescription | null>();
const unresolved = new WeakSet<object>();
const resolutions = projectCache<Resolved | null>();

/** Throws an error with Node's code when there is no such module. */
export function resolve(given: string, from: string, way: Way): Resolved {
  const specifier = portablePath(given);
  const isTyped = isCompiled(from);
  const key = `${way}\n${isTyped ? from : dirname(from)}\n${specifier}`;
  const resolved = getOrCreate(resolutions, key, () =>
    isTyped ? lookFromTypeScript(specifier, from, way) : look(specifier, from, way),
  );
  if (resolved === null) throw notFound(specifier, from, way);
  return resolved;
}

/** Whether a file may be an entry; names it absolutely. */
export function entryPath(entry: string | URL): string {
  const text = String(entry);
  const path = text.startsWith('file:') ? fileURLToPath(text) : resolvePath(text);
  if (!isFile(path)) throw new Error(`the entry ${path} is not a file`);
  return path;
}

export function formatOf(path: string): Format | 'unsaid' {
  if (path.endsWith('.mjs')) return 'module';
  if (path.endsWith('.cjs')) return 'commonjs';
  if (path.endsWith('.json')) return 'json';
  if (path.endsWith('.node')) return 'native';
  const type = packageAround(path)?.type;
  if (type === 'module' || type === 'commonjs') return type;
  return 'unsaid';
}

/** The nearest package.json above a file. */
export function packageAround(path: string): PackageDescription | null {
  for (let folder = dirname(path); ; folder = dirname(folder)) {
    const found = packageAt(folder);
    if (found !== null) return found;
    if (folder === dirname(folder) || folder.endsWith('/node_modules')) return null;
  }
}

function look(specifier: string, from: string, way: Way): Resolved | null {
  if (specifier.startsWith('node:')) return { is: 'builtin', name: specifier.slice(5) };
  if (builtinNames.has(specifier)) return { is: 'builtin', name: specifier };
  const isUrl = way === 'import' && relative.test(specifier) && /[%?#]/.test(specifier);
  if (isUrl || specifier.startsWith('file:')) {
    const url = new URL(specifier, pathToFileURL(from));
    const found = asFile(fileURLToPath(url), way);
    return found && { ...found, suffix: url.search + url.hash };
  }
  if (relative.test(specifier)) {
    const path = resolvePath(dirname(from), specifier);
    return asFile(path, way, folderName.test(specifier)) ?? unbuiltAt(path);
  }
  if (specifier.startsWith('#')) return ownImport(specifier, from, way);
  return inPackages(specifier, from, way) ?? byModuleAlias(specifier, from);
}

/** The package module-alias adds these when the program runs, but imports are checked before. */
function byModuleAlias(specifier: string, from: string): Resolved | null {
  const { directory = '', _moduleAliases: aliases } = packageAround(from) ?? {};
  const [alias] = Object.keys(aliases ?? {})
    .filter((one) => `${specifier}/`.startsWith(`${one}/`))
    .sort((a, b) => b.length - a.length);
  if (alias === undefined) return null;
  const path = join(directory, String(aliases![alias]), specifier.slice(alias.length));
  return asFile(path, 'require') ?? unbuiltAt(path);
}

function lookFromTypeScript(specifier: string, from: string, way: Way): Resolved | null {
  if (relative.test(specifier)) {
    const path = resolvePath(dirname(from), specifier);
    return asSource(path, folderName.test(specifier)) ?? unbuiltAt(path);
  }
  if (specifier.startsWith('node:') || builtinNames.has(specifier))
    return look(specifier, from, way);
  const aliases = aliasesOf(specifier, from);
  // An alias may name the declarations of a package, whose code is then found as usual.
  const aliased = aliases.map((path) => asSource(path)).filter((found) => found !== null);
  return (
    aliased.find((found) => !/\.d\.ts$/.test(found.path)) ??
    look(specifier, from, way) ??
    // An import that is compiled to `require` may name a package that only offers `import`.
    look(specifier, from, 'import') ??
    aliased[0] ??
    null
  );
}

/** TypeScript sources win over JavaScript beside them, which may be stale compiler output. */
function asSource(path: string, isFolder = false): ResolvedFile | null {
  const sources = (base: string): string[] => [`${base}.ts`, `${base}.tsx`];
  const index = join(path, 'index');
  const files = [...sourcesOf(path), ...sources(path), ...endings.map((ending) => path + ending)];
  return (
    firstFile(isFolder ? [] : files) ??
    firstFile(sources(index)) ??
    asFile(path, 'require', isFolder) ??
    firstFile([`${path.replace(/\.js$/, '')}.d.ts`, `${index}.d.ts`])
  );
}

/** The TypeScript files that compile to `path`. */
function sourcesOf(path: string): string[] {
  const ending = extname(path);
  return (sourceEndings[ending] ?? []).map((source) => path.slice(0, -ending.length) + source);
}

function firstFile(paths: readonly string[]): ResolvedFile | null {
  const path = paths.find(isFile);
  return path === undefined ? null : { is: 'file', path: realPath(path) };
}

function ownImport(specifier: string, from: string, way: Way): Resolved | null {
  const own = packageAround(from);
  if (own?.imports === undefined) return null;
  let target: string | undefined;
  try {
    target = importsOf(own as never, specifier, conditions(way))?.[0];
  } catch {
    return null;
  }
  if (target === undefined) return null;
  if (target.startsWith('.')) return asFile(join(own.directory, target), 'import');
  return look(target, from, way);
}

function inPackages(specifier: string, from: string, way: Way): Resolved | null {
  const [, name, inside = ''] = packageName.exec(specifier) ?? [];
  if (name === undefined) return null;
  const own = packageAround(from);
  if (own?.name === name && own.exports !== undefined) return inPackage(own, inside, way);
  for (let folder = dirname(from); ; folder = dirname(folder)) {
    if (!folder.endsWith('/node_modules')) {
      const directory = join(folder, 'node_modules', name);
      if (isDirectory(directory)) {
        const described = packageAt(directory) ?? { directory };
        const found = inPackage(described, inside, way);
        if (found !== null) return found;
      }
    }
    if (folder === dirname(folder)) return null;
  }
}

/** `inside`: what follows the package's name, with its slash; empty: its main entry. */
function inPackage(described: PackageDescription, inside: string, way: Way): Resolved | null {
  const { directory } = described;
  if (described.exports !== undefined && described.exports !== null) {
    const target = exported(described, `.${inside}`, way);
    return target === null
      ? null
      : (asFile(join(directory, target), 'import') ?? unbuilt(directory, target));
  }
  if (inside === '') return asFolder(directory) ?? unbuilt(directory, described.main ?? 'index');
  return (
    asFile(join(directory, inside), 'require', inside.endsWith('/')) ?? unbuilt(directory, inside)
  );
}

/** The source of a file that a workspace package has not built. */
function unbuilt(directory: string, output: string): ResolvedFile | null {
  const real = realPath(directory);
  if (!isUserFile(real)) return null;
  const extensions = ['.ts', '.tsx', '.mts', '.cts', '.js', '.mjs', '.cjs', ''];
  return firstFile(
    sourceCandidates(real, output).flatMap((path) => extensions.map((one) => path + one)),
  );
}

/** The source of a path in a build folder, as module-alias or a launcher script names it. */
function unbuiltAt(path: string): ResolvedFile | null {
  const directory = packageAround(path)?.directory;
  const output = path.slice(`${directory}/`.length);
  return directory !== undefined && /^(dist|build|out)\//.test(output)
    ? unbuilt(directory, output)
    : null;
}

/** The remedy if the specifier names a workspace package without the file or its source. */
function buildAdvice(specifier: string, from: string, way: Way): string | null {
  const found = installedPackage(specifier, from);
  if (found === null || !isUserFile(realPath(found.directory)) || isHidden(specifier, from, way))
    return null;
  const problem = `the workspace package ${found.name} lacks this file, and no source was found`;
  return `${problem}. Build the package, or check the path.`;
}

function exported(described: PackageDescription, entry: string, way: Way): string | null {
  try {
    return exportsOf(described as never, entry, conditions(way))?.[0] ?? null;
  } catch {
    // The library throws where the package does not export the entry.
    return null;
  }
}

const conditions = (way: Way) => ({
  unsafe: true,
  conditions: ['node', 'module-sync', way, 'default'],
});

/** An import names its file in full; `require` leaves out endings and names folders. */
function asFile(path: string, way: Way, isFolder = false): ResolvedFile | null {
  if (!isFolder) {
    const named = (way === 'import' ? [''] : endings).map((ending) => path + ending);
    const found = firstFile([...named, ...sourcesOf(path)]);
    if (found !== null) return found;
  }
  return way === 'require' && isDirectory(path) ? asFolder(path) : null;
}

function asFolder(directory: string): ResolvedFile | null {
  const main = packageAt(directory)?.main;
  if (main !== undefined && main !== '' && main !== '.') {
    const found = asFile(join(directory, main), 'require');
    if (found !== null) return found;
  }
  return asFile(join(directory, 'index'), 'require');
}

function packageAt(directory: string): PackageDescription | null {
  let described = packages.get(directory);
  if (described === undefined) {
    const path = join(directory, 'package.json');
    described = isFile(path) ? { ...(JSON.parse(readText(path)) as object), directory } : null;
    packages.set(directory, described);
  }
  return described;
}

function notFound(specifier: string, from: string, way: Way): Error {
  const coded = (code: string, message: string): Error => {
    const error = Object.assign(new Error(message), { code });
    unresolved.add(error);
    return error;
  };
  const problem = generatorAdvice(specifier, from) ?? buildAdvice(specifier, from, way);
  if (problem !== null) {
    const code = way === 'import' ? 'ERR_MODULE_NOT_FOUND' : 'MODULE_NOT_FOUND';
    return Object.assign(coded(code, `Cannot find module '${specifier}': ${problem}`), { problem });
  }
  const scheme = way === 'import' ? /^(?!file:)[a-z][a-z\d+.-]*:/i.exec(specifier)?.[0] : undefined;
  const message = `Cannot find module '${specifier}' imported from ${from}`;
  if (scheme === 'data:' || scheme === 'blob:')
    return refusedImport(`importing a ${scheme} URL`, 'put the code in a file');
  if (scheme !== undefined) {
    return coded('ERR_UNSUPPORTED_ESM_URL_SCHEME', `${message}: ${scheme} URLs are not supported`);
  }
  if (way === 'import' && relative.test(specifier)) {
    const isFolder = isDirectory(resolvePath(dirname(from), specifier));
    if (isFolder) return coded('ERR_UNSUPPORTED_DIR_IMPORT', `${message}: it is a directory`);
  }
  if (specifier.startsWith('#') && packageAround(from)?.imports !== undefined) {
    return coded('ERR_PACKAGE_IMPORT_NOT_DEFINED', `${message}: "imports" does not define it`);
  }
  if (isHidden(specifier, from, way)) {
    return coded('ERR_PACKAGE_PATH_NOT_EXPORTED', `${message}: "exports" does not define it`);
  }
  if (way === 'import') return coded('ERR_MODULE_NOT_FOUND', message);
  const error = coded(
    'MODULE_NOT_FOUND',
    `Cannot find module '${specifier}'\nRequire stack:\n- ${from}`,
  );
  return Object.assign(error, { requireStack: [from] });
}

/** Whether the package is installed, and its `exports` leave the specifier out. */
function isHidden(specifier: string, from: string, way: Way): boolean {
  const found = installedPackage(specifier, from);
  const inside = packageName.exec(specifier)?.[2] ?? '';
  return found?.exports != null && exported(found, `.${inside}`, way) === null;
}

function installedPackage(specifier: string, from: string): PackageDescription | null {
  const name = packageName.exec(specifier)?.[1];
  if (name === undefined || relative.test(specifier)) return null;
  for (let folder = dirname(from); ; folder = dirname(folder)) {
    const found = packageAt(join(folder, 'node_modules', name));
    if (found !== null || folder === dirname(folder)) return found;
  }
}

/** Whether `resolve` threw it because the specifier leads nowhere. */
export const isUnresolved = (error: unknown): boolean => unresolved.has(error as object);
