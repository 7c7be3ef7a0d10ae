/**
 * Code that a process makes from text: `Function` in its four forms, and `eval`. It is rewritten as
 * a file is, sees the globals of the process, and imports through the process's loader.
 */
import { realConstructors } from '../../base/function-constructors.ts';
import { callerFile } from '../source/stacks.ts';
import { type CompiledScript, compileDynamic, realEval } from './compile.ts';
import type { GlobalScope } from './global-scope.ts';
import { globalDeclarations, rewrittenEval } from './script-syntax.ts';

/** Runs the script, and returns its result. Its imports start from the file `from`, if known. */
type Run = (script: CompiledScript, from: string | null) => unknown;

const realGlobal = globalThis;
const textOf = Function.prototype.toString;

/** Adds `Function`, `eval` and the helpers of rewritten code. Returns the four constructors. */
export function addDynamicCode(scope: GlobalScope, runScript: Run): FunctionConstructor[] {
  const run = (body: string, text: string = body): unknown =>
    runScript(compileDynamic(body, text), /\b(import|eval)\b/.test(body) ? callerFile() : null);
  const constructors: FunctionConstructor[] = realConstructors.map((Real, index) => {
    // The real constructor checks the syntax and joins the parts. Its function never runs.
    const make = (parts: string[]): object =>
      run(`return ${textOf.call(Real(...parts))}`) as object;
    return new Proxy(Real, {
      apply: (_, __, parts) => make(parts),
      construct: (_, parts, { prototype }) => Object.setPrototypeOf(make(parts), prototype),
      getPrototypeOf: () => (index === 0 ? Real.prototype : constructors[0]!),
    });
  });
  const indirectEval = (text: unknown): unknown =>
    typeof text === 'string'
      ? run(`return eval(${JSON.stringify(declaringGlobals(text, scope))})`, text)
      : text;
  scope.add({
    Function: constructors[0],
    eval: new Proxy(realEval, { apply: (_, __, [text]) => indirectEval(text) }),
    __eval: directEval(scope),
    __this: (value: unknown): unknown => (value === realGlobal ? scope.object : value),
  });
  return constructors;
}

/**
 * Only the real `eval` sees local variables. `eval(text)` is rewritten to
 * `__eval.begin()(eval(__eval.text(text)))`, and the name is the real one for that single lookup.
 */
function directEval(scope: GlobalScope): object {
  return {
    begin(): (result: unknown) => unknown {
      scope.nextEval = realEval;
      return (result) => result;
    },
    text(text: unknown): unknown {
      // A local variable named `eval` hides the global.
      const isReal = scope.nextEval === null;
      scope.nextEval = null;
      return isReal && typeof text === 'string' ? rewrittenEval(text) : text;
    },
  };
}

/** The variables and functions that an indirect `eval` declares are globals. */
function declaringGlobals(text: string, { object }: GlobalScope): string {
  const { variables, functions } = globalDeclarations(text);
  if (variables.length + functions.length === 0) return text;
  for (const name of variables) if (!(name in object)) object[name] = undefined;
  const stored = functions.map((name) => `void (globalThis.${name} = ${name});`);
  return `with (globalThis) { ${stored.join(' ')} ${text}\n}`;
}
