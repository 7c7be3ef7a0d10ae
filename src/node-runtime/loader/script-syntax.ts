/** Rewrites CommonJS files and the text of `eval`, and finds the globals that they create. */
import { type Program, parse } from 'acorn';
import type { Variable } from 'eslint-scope';
import MagicString from 'magic-string';
import { analyze, options, rewriteCalls, scopeOptions, Walk } from './syntax-walk.ts';

/** A script with what it asks of the engine led to the process; null where it asks nothing. */
export function rewrittenScript(source: string, countsLoops: boolean): MagicString | null {
  if (!mayNeedRewriting(source, countsLoops)) return null;
  const text = new MagicString(source);
  const walk = new Walk(parseScript(source));
  rewriteCalls(text, walk, countsLoops);
  for (const { start, end } of strictFile.test(source) ? [] : walk.sloppyThis) {
    thisAsGlobal.lastIndex = start;
    if (thisAsGlobal.test(source))
      text.overwrite(start, end, '__this(this)', { contentOnly: true });
  }
  return text;
}

export const rewrittenEval = (text: string): string =>
  rewrittenScript(text, false)?.toString() ?? text;

/** It also accepts what only the text of a direct `eval` may have, such as `super.name`. */
const parseScript = (source: string): Program =>
  parse(source, {
    ...options,
    sourceType: 'commonjs',
    allowHashBang: true,
    allowSuperOutsideMethod: true,
    checkPrivateFields: false,
  });

const strictFile = /^(?:\s|\/\/.*\n|\/\*(?:[^*]|\*(?!\/))*\*\/)*(['"])use strict\1/;
/**
 * In a plain call of a sloppy function, `this` is the real global object. Ordinary members such as
 * `this.name` stay as they are, because the engine quotes them in its error messages.
 */
const realMembers = 'process|global|globalThis|self|window|valueOf|Function|eval|Deno|Bun';
const anyThisAsGlobal = new RegExp(`\\bthis\\b(?! \\w|\\s*\\.(?!(?:${realMembers})\\b))`);
const thisAsGlobal = new RegExp(anyThisAsGlobal, 'y');

/** The start of any loop but a plain `for…of`, which is never watched. A comment may follow it. */
const loopStart = /\b(?:for|while)\s*(?!\((?:const|let) \w+ of )[(/]/;

/** False if the text shows that a script need not be parsed. */
export function mayNeedRewriting(source: string, countsLoops: boolean): boolean {
  const mayTurn = (countsLoops || /\bawait\b/.test(source)) && loopStart.test(source);
  if (mayTurn || /\b(?:import|eval)\s*[(/]|\(eval\s*\)/.test(source)) return true;
  if (/\.(?:localeCompare|toLocale(?:String|UpperCase|LowerCase))\b/.test(source)) return true;
  return !strictFile.test(source) && anyThisAsGlobal.test(source);
}

/** What a sloppy script declares with `var` and `function` at its top level. */
export function globalDeclarations(source: string): { variables: string[]; functions: string[] } {
  if (strictFile.test(source) || !/\b(?:var|function)\b/.test(source))
    return { variables: [], functions: [] };
  const { globalScope } = analyze(parseScript(source) as never, scopeOptions);
  const named = (is: (definition: Variable['defs'][number]) => boolean): string[] =>
    globalScope!.variables.filter(({ defs }) => defs.some(is)).map(({ name }) => name);
  return {
    variables: named((one) => one.type === 'Variable' && one.parent.kind === 'var'),
    functions: named(({ type }) => type === 'FunctionName'),
  };
}

/** The undeclared names that a script assigns outside strict mode. */
export function implicitGlobals(source: string): Set<string> {
  const program = parseScript(source);
  const { globalScope } = analyze(program as never, { ...scopeOptions, sourceType: 'commonjs' });
  const written = globalScope?.through.filter((use) => use.isWrite() && !use.from.isStrict);
  return new Set(written?.map(({ identifier }) => (identifier as { name: string }).name));
}
