/**
 * Sources as functions. A file is read and compiled once for the life of this runtime; each process
 * calls the function anew with its own globals, and so gets its own instance of the module. The
 * globals of the simulated machine are parameters of an outer function, hence they stand in for
 * those of the runtime, and a module may still declare a name of theirs as its own.
 */
import MagicString from 'magic-string';
import { instrumented } from '../probe/instrument.ts';
import { isUserFile } from '../source/sites.ts';
import { readSource, type Source } from '../source/source.ts';
import { registerScript } from '../source/stacks.ts';
import { syntaxErrorAt } from '../source/syntax-error.ts';
import { parseTree } from '../source/syntax-tree.ts';
import { withoutTailCalls } from '../source/tail-calls.ts';
import { freeNames, type ModuleBody, moduleBody, rewrittenScript } from './module-syntax.ts';
import type { Format } from './resolve.ts';

export interface CompiledScript {
  readonly format: 'commonjs';
  /** Parameters: the globals by the names that `globals` lists. Gives the module's function. */
  readonly make: (...globals: unknown[]) => ScriptFunction;
  readonly globals: readonly string[];
}

export interface CompiledModule extends Omit<ModuleBody, 'edits'> {
  readonly format: 'module';
  readonly make: (...globals: unknown[]) => ModuleFunction;
  readonly globals: readonly string[];
}

export interface CompiledJson {
  readonly format: 'json';
  readonly text: string;
}

export type Compiled = CompiledScript | CompiledModule | CompiledJson;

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
const evaluate = eval;
const cache = new Map<string, Compiled>();

/** The names of globals that the simulated machine has its own values for. */
export interface Shadowed {
  readonly names: readonly string[];
  /** Those of them that take long to make: only a module that really uses them gets them. */
  readonly costly: ReadonlySet<string>;
}

/** `isProbed`: a user file is instrumented for a probe. Packages never are. */
export function compile(path: string, shadowed: Shadowed, isProbed = false): Compiled {
  const variant = isProbed && isUserFile(path) ? 'probed' : '';
  let compiled = cache.get(variant + path);
  if (compiled === undefined) {
    compiled = compileFile(path, { ...shadowed, variant });
    cache.set(variant + path, compiled);
  }
  return compiled;
}

interface Target extends Shadowed {
  readonly variant: 'probed' | '';
}

function compileFile(path: string, target: Target): Compiled {
  const { source, format: declared } = readSource(path);
  if (declared === 'json') return { format: declared, text: source.code };
  const format = declared === 'unsaid' ? formatByTrial(source.code) : declared;
  try {
    const prepare = target.variant === 'probed' ? instrumented : withoutTailCalls;
    const ready = isUserFile(path) ? prepare(source, format) : source;
    return format === 'module' ? compileModule(ready, target) : compileScript(ready, target);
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
export function formatByTrial(source: string): Format {
  if (!/^\s*(import|export)\b|\bimport\.meta\b|^\s*await\b/m.test(source)) return 'commonjs';
  try {
    evaluate(`(function () { ${withoutHashbang(source)}\n})`);
    return 'commonjs';
  } catch {
    return 'module';
  }
}

function compileScript(source: Source, target: Target): CompiledScript {
  const edits = rewrittenScript(source.code) ?? new MagicString(source.code);
  if (source.code.startsWith('#!')) edits.overwrite(0, 2, '//');
  const globals = globalsIn(source.code, edits.toString(), 'script', target);
  const head = `function (${scriptParameters.join(', ')})`;
  return { format: 'commonjs', globals, make: wrap(source, edits, head, globals, target) };
}

function compileModule(source: Source, target: Target): CompiledModule {
  const { edits, ...links } = moduleBody(source.code);
  const globals = globalsIn(source.code, edits.toString(), 'module', target);
  const head = `${links.isAsync ? 'async function ' : 'function* '}(${moduleParameters.join(', ')})`;
  return { format: 'module', ...links, globals, make: wrap(source, edits, head, globals, target) };
}

/** Only globals that the source names become parameters. */
function wrap<T>(
  source: Source,
  edits: MagicString,
  head: string,
  globals: readonly string[],
  { variant }: Target,
): (...globals: unknown[]) => T {
  edits.prepend(`(function (${globals.join(', ')}) { return ${head} { `).append('\n}; })');
  const script = source.edited(edits);
  return evaluate(script.code + registerScript(script, variant)) as (...globals: unknown[]) => T;
}

/** `code`: what was made of the source. */
function globalsIn(
  source: string,
  code: string,
  sourceType: 'script' | 'module',
  { names, costly }: Shadowed,
): string[] {
  const named = names.filter((name) => code.includes(name));
  const plain = named.some((name) => costly.has(name)) ? withoutComments(source) : '';
  const hasCostly = named.some((name) => costly.has(name) && isWord(name, plain));
  const free = hasCostly ? freeNames(source, sourceType) : null;
  return named.filter((name) => !costly.has(name) || free?.has(name) === true);
}

/** Without those that have their lines for themselves: most of what is said of a name. */
const withoutComments = (source: string): string =>
  source.replace(/^[ \t]*(?:\/\*[\s\S]*?\*\/|\/\/[^\n]*)/gm, '');

const isWord = (name: string, source: string): boolean => new RegExp(`\\b${name}\\b`).test(source);

const withoutHashbang = (source: string): string =>
  source.startsWith('#!') ? `//${source}` : source;
