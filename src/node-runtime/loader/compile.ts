/**
 * Sources as functions. A file is read and compiled once for the life of this runtime; each process
 * calls the function anew with its own globals, and so gets its own instance of the module.
 * global-scope.ts describes how the code finds those globals.
 */

import MagicString from 'magic-string';
import { getOrCreate } from '../../base/collections.ts';
import { fileCache } from '../../base/project-cache.ts';
import { instrumented } from '../probe/instrument.ts';
import { withComparisons } from '../source/comparisons.ts';
import { withCounters } from '../source/counters.ts';
import { isUserFile } from '../source/sites.ts';
import { readSource, Source } from '../source/source.ts';
import { registerScript } from '../source/stacks.ts';
import { syntaxErrorAt } from '../source/syntax-error.ts';
import { parseTree } from '../source/syntax-tree.ts';
import { withoutTailCalls } from '../source/tail-calls.ts';
import { freeNamesOf, parametersOf } from './free-names.ts';
import type { FreeNames, Update } from './global-scope.ts';
import { type ModuleBody, moduleBody } from './module-syntax.ts';
import type { Format } from './resolve.ts';
import { mayNeedRewriting, rewrittenScript } from './script-syntax.ts';
import { cachedTransform } from './transform-cache.ts';

export interface Wrapped<T> {
  /** Takes the scope, then the values of `parameters`. Gives the module's function. */
  readonly make: (scope: object) => (...values: unknown[]) => [Update, T];
  readonly parameters: readonly string[];
  readonly free: FreeNames;
}

export interface CompiledScript extends Wrapped<ScriptFunction> {
  readonly format: 'commonjs';
}

export interface CompiledModule extends Omit<ModuleBody, 'edits'>, Wrapped<ModuleFunction> {
  readonly format: 'module';
}

export interface CompiledJson {
  readonly format: 'json';
}

export type Compiled = (CompiledScript | CompiledModule | CompiledJson) & {
  /** The keys of its coverage counters. */
  readonly counters?: readonly string[];
};

export type ScriptFunction = (...parameters: unknown[]) => void;
export type ModuleFunction = (
  define: (getters: Record<string, () => unknown>) => void,
  imports: readonly object[],
  dynamicImport: (specifier: unknown) => Promise<unknown>,
  meta: object,
  plain: (value: unknown) => unknown,
  begin: Promise<void> | undefined,
) => Iterator<void> | Promise<void>;

const scriptParameters = ['exports', 'require', 'module', '__filename', '__dirname', '__import'];
const moduleParameters = ['__export', '__imports', '__import', '__meta', '__plain', '__begin'];
/** Called indirectly, so that the source sees no scope but the global one. */
// biome-ignore lint/security/noGlobalEval: making functions of sources is what this file is for.
export const realEval = eval;
const cache = fileCache<Compiled>();

/** `isProbed`: a user file is instrumented for a probe. Packages never are. */
export function compile(
  path: string,
  isProbed = false,
  isCounted = false,
  isCompared = false,
): Compiled {
  const wanted: Variant = isCompared
    ? 'compared'
    : `${isProbed ? 'probed' : ''}${isCounted ? 'counted' : ''}`;
  const variant = isUserFile(path) ? wanted : '';
  return getOrCreate(cache, variant + path, () => compileFile(path, variant));
}

/** CommonJS text that a program supplies for a file, such as the output of a require hook. */
export const compileText = (path: string, text: string): CompiledScript =>
  compileScript(new Source(path, text, false, null), 'supplied');

const dynamic = new Map<string, CompiledScript>();
const maxDynamicScripts = 5000;

/**
 * A function body that a program made at run time. Its only parameter is `__import`. `text` is the
 * code in it as the program wrote it.
 */
export function compileDynamic(body: string, text: string): CompiledScript {
  if (dynamic.size >= maxDynamicScripts) dynamic.clear();
  return getOrCreate(dynamic, body, () => {
    const edits = rewrittenScript(body, false) ?? new MagicString(body);
    const parameters = wrap(edits, 'function (__import)');
    const make = realEval(`${edits}\n//# sourceURL=<anonymous>`) as CompiledScript['make'];
    return { format: 'commonjs', make, parameters, free: freeNamesOf(text, true) };
  });
}

type Variant = `${'probed' | ''}${'counted' | ''}` | 'compared' | 'supplied';

function compileFile(path: string, variant: Variant): Compiled {
  const { source, format: declared } = readSource(path);
  if (declared === 'json') return { format: declared };
  const format = declared === 'unsaid' ? formatByTrial(source) : declared;
  try {
    const counted = variant.endsWith('counted')
      ? withCounters(source, format)
      : { source: variant === 'compared' ? withComparisons(source, format) : source, keys: [] };
    const prepare = variant.startsWith('probed') ? instrumented : withoutTailCalls;
    const ready = isUserFile(path) ? prepare(counted.source, format) : source;
    const compiled = (format === 'module' ? compileModule : compileScript)(ready, variant);
    return { ...compiled, counters: counted.keys };
  } catch (error) {
    throw error instanceof SyntaxError ? located(error, source, format) : error;
  }
}

/** Engines do not say where evaluated code fails to parse, so the parser is asked. */
export function located(error: SyntaxError, source: Source, format: Format): Error {
  try {
    parseTree(source.code, format);
  } catch (found) {
    const { message, loc } = found as Error & { loc?: { line: number; column: number } };
    const at = loc && source.original(loc.line, loc.column + 1);
    if (at) return syntaxErrorAt(message.replace(/ \(\d+:\d+\)$/, ''), at.file, at.line, at.column);
  }
  error.message += ` (in ${source.path})`;
  return error;
}

/** As Node does where no package.json says it: what only a module can be is one. */
export function formatByTrial({ code, path }: Source): Format {
  // Most packages have an `await` in a function, and would be parsed twice for it.
  const awaits = isUserFile(path) ? /\bawait\b/ : /^\s*await\b/m;
  if (!/^\s*(import|export)\b|\bimport\.meta\b/m.test(code) && !awaits.test(code))
    return 'commonjs';
  try {
    realEval(`(function () { ${withoutHashbang(code)}\n})`);
    return 'commonjs';
  } catch {
    return 'module';
  }
}

function compileScript(source: Source, variant: Variant): CompiledScript {
  const made = evaluated<ScriptFunction, object>(source, variant, 'commonjs', () => {
    const edits =
      rewrittenScript(source.code, isUserFile(source.path)) ?? new MagicString(source.code);
    if (source.code.startsWith('#!')) edits.overwrite(0, 2, '//');
    return { edits, head: `function (${scriptParameters.join(', ')})`, links: {} };
  });
  return { format: 'commonjs', ...made };
}

function compileModule(source: Source, variant: Variant): CompiledModule {
  const made = evaluated<ModuleFunction, Omit<ModuleBody, 'edits'>>(
    source,
    variant,
    'module',
    () => {
      const { edits, ...links } = moduleBody(source.code, isUserFile(source.path));
      const head = `${links.isAsync ? 'async function ' : 'function* '}(${moduleParameters.join(', ')})`;
      return { edits, head, links };
    },
  );
  return { format: 'module', ...made };
}

function evaluated<T, Links>(
  source: Source,
  variant: Variant,
  format: Format,
  rewrite: () => { edits: MagicString; head: string; links: Links },
): Wrapped<T> & Links {
  let script: Source | undefined;
  const transform = (): { code: string; parameters: string[]; links: Links } => {
    const { edits, head, links } = rewrite();
    const parameters = wrap(edits, head);
    script = source.edited(edits);
    return { code: script.code, parameters, links };
  };
  // The cache keeps no source maps.
  const isMapped = source.isGenerated || variant !== '';
  // Without parsing, the transform is cheaper than the cache.
  const isCheap = format === 'commonjs' && !mayNeedRewriting(source.code, false);
  const { code, parameters, links } =
    isMapped || isCheap ? transform() : cachedTransform(format, source, transform);
  const make = realEval(code + registerScript(script ?? source, variant)) as Wrapped<T>['make'];
  return { make, parameters, free: freeNamesOf(source.code, format === 'commonjs'), ...links };
}

/** Returns the parameters of the wrapper. */
function wrap(edits: MagicString, head: string): string[] {
  const parameters = parametersOf(edits.toString());
  const cases = parameters.map((name) => `case '${name}': ${name} = __value; break;`);
  const update = `(__name, __value) => { switch (__name) { ${cases.join(' ')} } }`;
  const outer = `(function (__scope) { with (__scope) return function (${parameters.join(', ')})`;
  edits.prepend(`${outer} { return [${update}, ${head} { `).append('\n}]; }; })');
  return parameters;
}

const withoutHashbang = (source: string): string =>
  source.startsWith('#!') ? `//${source}` : source;
