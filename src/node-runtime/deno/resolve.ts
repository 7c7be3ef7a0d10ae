/** Deno's specifiers: import maps, `npm:` and `jsr:`. Packages come from node_modules. */

import { type ParseError, parse } from 'jsonc-parser';
import { dirname, isInstalled, join, pathToFileURL } from '../../base/paths.ts';
import { projectCache } from '../../base/project-cache.ts';
import { isDirectory, isFile, namesIn, readText } from '../loader/package-files.ts';
import { type Resolved, resolve, type Way } from '../loader/resolve.ts';
import { denoConfigsAbove, foldersAbove } from '../runtimes/markers.ts';
import { codeOnly } from '../runtimes/unsupported.ts';

type Mappings = Readonly<Record<string, string>>;

interface Config {
  readonly imports?: Mappings;
  readonly scopes?: Readonly<Record<string, Mappings>>;
  readonly importMap?: string;
}

const configs = projectCache<Config>();
const isPath = (specifier: string): boolean => /^(\.{0,2}\/|file:)/.test(specifier);
const packageSpecifier = /^(npm|jsr):\/?((?:@[^/]+\/)?[^/@]+)(?:@([^/]+))?(\/.*)?$/;

export function resolveForDeno(specifier: string, from: string, way: Way): Resolved {
  const target = isInstalled(from) ? specifier : mapped(specifier, from);
  const [, registry, name = '', range = '*', inside = ''] = packageSpecifier.exec(target) ?? [];
  if (registry !== undefined) {
    const names = registry === 'npm' ? [name] : [`@jsr/${name.slice(1).replace('/', '__')}`, name];
    const found = installed(names, range, from);
    if (typeof found !== 'string') return resolve(found.name + inside, found.from, 'import');
    const install =
      registry === 'npm'
        ? 'Set "nodeModulesDir": "auto" in deno.json and run `deno install`'
        : `Run \`npx jsr add ${name}\``;
    throw unavailable(target, `${found}. ${install}.`);
  }
  if (!/^https?:/.test(target)) return codeOnly(resolve(target, from, way));
  const advice = 'Save the module in the project, and map its URL to that file in deno.json.';
  throw unavailable(target, `a trial downloads nothing. ${advice}`);
}

const unavailable = (specifier: string, problem: string): Error =>
  Object.assign(new Error(`Cannot load '${specifier}': ${problem}`), {
    code: 'ERR_ORDEAL_REFUSED',
    problem,
  });

/** The specifier after the import maps that apply to a file. */
export function mapped(specifier: string, from: string): string {
  const referrer = pathToFileURL(from).href;
  const wanted = isPath(specifier) ? new URL(specifier, referrer).href : specifier;
  for (const path of denoConfigsAbove(from)) {
    const { importMap, imports: own } = configAt(path);
    const isInline = importMap === undefined || own !== undefined;
    const file = isInline ? path : join(dirname(path), importMap);
    const { imports = {}, scopes = {} } = configAt(file);
    const base = pathToFileURL(file).href;
    const applying = Object.entries(scopes)
      .map(([scope, mappings]) => ({ scope: new URL(scope, base).href, mappings }))
      .filter(({ scope }) => matches(scope, referrer))
      .sort((a, b) => b.scope.length - a.scope.length);
    for (const mappings of [...applying.map((one) => one.mappings), imports]) {
      const target = lookUp(wanted, mappings, base);
      if (target !== undefined) return target;
    }
  }
  return specifier;
}

const matches = (key: string, text: string): boolean =>
  key === text || (key.endsWith('/') && text.startsWith(key));

/** The longest key wins. A key that maps to a package also maps the paths inside it. */
function lookUp(specifier: string, mappings: Mappings, base: string): string | undefined {
  const absolute = (text: string): string => (isPath(text) ? new URL(text, base).href : text);
  const [best] = Object.entries(mappings)
    .map(([key, target]) => ({ key: absolute(key), target: absolute(String(target)) }))
    .filter(
      ({ key, target }) =>
        matches(key, specifier) || (packageSpecifier.test(target) && matches(`${key}/`, specifier)),
    )
    .sort((a, b) => b.key.length - a.key.length);
  return best && best.target + specifier.slice(best.key.length);
}

function configAt(path: string): Config {
  let config = configs.get(path);
  if (config === undefined) {
    if (!isFile(path)) throw new Error(`${path} does not exist. Fix "importMap" in deno.json.`);
    const errors: ParseError[] = [];
    const text = readText(path);
    config = (parse(text, errors, { allowTrailingComma: true, allowEmptyContent: true }) ??
      {}) as Config;
    if (errors[0] !== undefined) {
      const line = text.slice(0, errors[0].offset).split('\n').length;
      throw new Error(`${path}:${line} is not valid JSON. Fix it.`);
    }
    configs.set(path, config);
  }
  return config;
}

/** A file from which the package resolves in a version within `range`, or what is wrong. */
function installed(names: readonly string[], range: string, from: string) {
  const versions = new Set<string>();
  for (const modules of foldersAbove(from).map((folder) => join(folder, 'node_modules'))) {
    const store = join(modules, '.deno');
    const stored = isDirectory(store) ? namesIn(store) : [];
    for (const name of names) {
      const copies = stored.filter((one) => one.startsWith(`${name.replace('/', '+')}@`));
      for (const folder of [modules, ...copies.map((one) => join(store, one, 'node_modules'))]) {
        const manifest = join(folder, name, 'package.json');
        if (!isFile(manifest)) continue;
        const { version } = JSON.parse(readText(manifest)) as { version: string };
        if (satisfies(version, range)) return { name, from: join(dirname(folder), 'index.js') };
        versions.add(version);
      }
    }
  }
  const found = versions.size === 0 ? 'does not have it' : `has only ${[...versions].join(', ')}`;
  return `node_modules ${found}`;
}

/** The ranges of a specifier: `1`, `1.2.x`, `^1.2.3` and `~1.2.3`. A tag matches every version. */
function satisfies(version: string, range: string): boolean {
  const [, operator, digits] = /^([\^~]?)=?v?(\d+(?:\.\d+){0,2})/.exec(range) ?? [];
  if (digits === undefined) return true;
  const wanted = digits.split('.').map(Number);
  const actual = version.split(/[.+-]/).map(Number);
  const differsAt = wanted.findIndex((part, at) => part !== actual[at]);
  if (differsAt === -1) return true;
  const caret = wanted.findIndex((part) => part > 0) + 1 || wanted.length;
  const fixed = operator === '^' ? caret : operator === '~' ? 2 : wanted.length;
  return differsAt >= fixed && actual[differsAt]! > wanted[differsAt]!;
}

/** The package that a specifier names, without `npm:`, its version and a path inside it. */
export const packageOf = (specifier: string): string =>
  (packageSpecifier.exec(specifier) ?? packageSpecifier.exec(`npm:${specifier}`))?.[2] ?? '';
