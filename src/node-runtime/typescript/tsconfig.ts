/** The compiler options of a TypeScript file: those of the nearest tsconfig.json above it. */

import type { ts } from '@ts-morph/common';
import { dirname, isInstalled, join, nativePath, portablePath, resolve } from '../../base/paths.ts';
import { projectCache } from '../../base/project-cache.ts';
import { isFile, readText } from '../loader/package-files.ts';
import { denoConfigsAbove, markedRuntimes } from '../runtimes/markers.ts';
import { compiler, messageOf } from './compiler.ts';

interface Config {
  readonly options: ts.CompilerOptions;
  /** Projects under `references`, which take precedence for the files that they include. */
  readonly references: readonly string[];
}

const configs = projectCache<Config>();
const includedFiles = projectCache<ReadonlySet<string>>();
/** A base configuration is missing, or extends itself. Unknown options are no reason to fail. */
const fatalCodes = new Set([5083, 6053, 18000]);

/** Null when there is no tsconfig.json. Throws when it cannot be read. */
export function optionsFor(file: string): ts.CompilerOptions | null {
  const path = isInstalled(file) ? null : configOf(file);
  if (path === null) return null;
  const { options, references } = configAt(path);
  const owner = references.find((reference) => filesOf(reference).has(file));
  return owner === undefined ? options : configAt(owner).options;
}

/** The `compilerOptions` of deno.json apply unless a tsconfig.json is at least as near. */
function configOf(file: string): string | null {
  const tsconfig = findAbove(file, 'tsconfig.json');
  const ofDeno = markedRuntimes(file).includes('deno') ? denoConfigsAbove(file) : [];
  const nearer = ofDeno.filter((path) => !tsconfig?.startsWith(join(dirname(path), '/')));
  return nearer.find((path) => readText(path).includes('"compilerOptions"')) ?? tsconfig;
}

/** The paths that `paths` and `baseUrl` give for a bare specifier, in the order to try them. */
export function aliasesOf(specifier: string, from: string): string[] {
  const options = optionsFor(from);
  if (options === null) return [];
  const { baseUrl, pathsBasePath } = options as { baseUrl?: string; pathsBasePath?: string };
  const base = baseUrl ?? pathsBasePath ?? '';
  const mapped = matchPaths(options.paths ?? {}, specifier).map((path) => resolve(base, path));
  return baseUrl === undefined ? mapped : [...mapped, resolve(baseUrl, specifier)];
}

/** TypeScript 6 changed the defaults of `target` and `esModuleInterop`. */
export function usesTypeScript5(file: string): boolean {
  const manifest = findAbove(file, 'node_modules/typescript/package.json');
  if (manifest === null) return false;
  return Number.parseInt((JSON.parse(readText(manifest)) as { version: string }).version, 10) < 6;
}

/** An exact pattern wins; otherwise the pattern with the longest prefix. */
function matchPaths(paths: ts.MapLike<string[]>, specifier: string): string[] {
  if (Object.hasOwn(paths, specifier)) return paths[specifier] ?? [];
  let best = { length: -1, targets: [] as string[] };
  for (const [pattern, targets] of Object.entries(paths)) {
    const [prefix = '', suffix] = pattern.split('*');
    if (suffix === undefined || prefix.length <= best.length) continue;
    const rest = specifier.slice(prefix.length);
    if (!specifier.startsWith(prefix) || !rest.endsWith(suffix)) continue;
    const star = rest.slice(0, rest.length - suffix.length);
    best = { length: prefix.length, targets: targets.map((to) => to.replace('*', () => star)) };
  }
  return best.targets;
}

function findAbove(file: string, name: string): string | null {
  for (let folder = dirname(file); ; folder = dirname(folder)) {
    if (isFile(join(folder, name))) return join(folder, name);
    if (folder === dirname(folder)) return null;
  }
}

function configAt(path: string): Config {
  let config = configs.get(path);
  if (config === undefined) {
    const { options, projectReferences = [] } = parse(path, () => []);
    const references = projectReferences.map(compiler().resolveProjectReferencePath).filter(isFile);
    config = { options, references };
    configs.set(path, config);
  }
  return config;
}

function filesOf(path: string): ReadonlySet<string> {
  let files = includedFiles.get(path);
  if (files === undefined) {
    files = new Set(
      parse(path, (folder, ...filters) =>
        system()
          .readDirectory(nativePath(folder), ...filters)
          .map(portablePath),
      ).fileNames,
    );
    includedFiles.set(path, files);
  }
  return files;
}

const system = (): ts.System => (compiler() as unknown as { sys: ts.System }).sys;

function parse(path: string, readDirectory: ts.ParseConfigHost['readDirectory']) {
  const { parseConfigFileTextToJson, parseJsonConfigFileContent } = compiler();
  const { config, error } = parseConfigFileTextToJson(path, readText(path));
  const host = {
    ...system(),
    readDirectory,
    fileExists: (file: string) => system().fileExists(nativePath(file)),
    readFile: (file: string) => system().readFile(nativePath(file)),
  };
  const parsed = parseJsonConfigFileContent(config ?? {}, host, dirname(path), undefined, path);
  const fatal = error ?? parsed.errors.find(({ code }) => fatalCodes.has(code));
  if (fatal !== undefined) throw new Error(`${path} cannot be used: ${messageOf(fatal)}`);
  return parsed;
}
