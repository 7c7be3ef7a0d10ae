/**
 * What a simulated machine does not have. A refused module loads and a refused export exists, since
 * many packages import what they may never need. Each call throws an error that names it.
 */
import { exportsOf } from '../loader/builtin-names.ts';
import { addonAdvice, RefusedError } from '../loader/refused.ts';

type Members = Record<string, unknown>;

/** By refused module: what to do instead. */
export const advice: Readonly<Record<string, string>> = {
  child_process: 'a machine runs one process; start another machine for the other program',
  cluster: "a machine runs one process; set NODE_UNIQUE_ID: '1' in its env to run it as a worker",
  worker_threads: 'a machine has one thread; let the package work in its own, or replace it',
  dgram: 'the simulated network carries TCP only',
  http2: 'use HTTP/1.1',
  inspector: 'replay the trial with a trace instead',
  'inspector/promises': 'replay the trial with a trace instead',
  vm: 'code made at run time would see the real machine; load it as a module',
  wasi: 'it would see the real machine; use WebAssembly with imports of your own',
  repl: 'a simulated machine has no terminal',
  readline: 'a simulated machine has no terminal; `createInterface` reads the lines of a stream',
  'readline/promises': 'a simulated machine has no terminal',
  trace_events: 'replay the trial with a trace instead',
  domain: 'it is deprecated; use AsyncLocalStorage',
  test: 'the test runs outside of the simulation',
  'test/reporters': 'the test runs outside of the simulation',
  sqlite: 'it reads the real disk; use a database that is JavaScript or WebAssembly only',
  ffi: addonAdvice,
  sea: 'the service runs from its files; read the asset with node:fs',
};

export const usualAdvice = 'leave the call out, or replace the package that makes it';

/** A function that throws when it is called, constructed or extended and constructed. */
export function refusedFunction(call: string, remedy: string = usualAdvice): unknown {
  const refused = function (): never {
    throw new RefusedError(new.target === undefined ? call : `new ${call}`, remedy);
  };
  return Object.defineProperty(refused, 'name', { value: call.split('.').at(-1) });
}

export const refusedCall = (module: string, key: string, remedy = advice[module]): unknown =>
  refusedFunction(`node:${module}.${key}`, remedy);

/** Members of a class or object of a module. `names` are separated by spaces. */
export const refusedMethods = (module: string, owner: string, names: string): Members =>
  Object.fromEntries(
    names.split(' ').map((name) => [name, refusedCall(module, `${owner}.${name}`)]),
  );

/** Gives a module a refusal for each export of Node that it does not provide. */
export function withRefusals(name: string, module: unknown): unknown {
  const members = module as Members;
  for (const key of exportsOf(name))
    if (!Object.hasOwn(members, key)) members[key] = refusedCall(name, key);
  return module;
}

/** Throws if `given` turns on an option that is not honoured. `remedies` is by option. */
export function refuseOptions(
  call: string,
  given: unknown,
  remedies: Readonly<Record<string, string>>,
): void {
  for (const [name, remedy] of Object.entries(remedies)) {
    if ((given as Members | null | undefined)?.[name])
      throw new RefusedError(`the option ${name} of ${call}`, remedy);
  }
}
