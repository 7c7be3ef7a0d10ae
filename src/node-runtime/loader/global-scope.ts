/**
 * How a module sees the globals of its process. Compiled code has two scopes around it:
 *
 *     with (scope) (function (Object, Date, …) { …the module… })
 *
 * Common globals are parameters, which are as fast as local variables; a write to `globalThis`
 * updates them. Every other free name is looked up in the process's `globalThis` through `scope`.
 */
import { enumerableGlobals, runtimeSpecificGlobals } from '../process/global-names.ts';

type Values = Record<string, unknown>;
export type Update = (name: string, value: unknown) => void;

/** What the scope needs to know about a file. Only asked for a name that does not exist. */
export interface FreeNames {
  /** Whether the file has `typeof name`, which must not throw. */
  isTested(name: string): boolean;
  /** Whether sloppy code assigns to it, which creates a global. */
  isCreated(name: string): boolean;
}

const constants = new Set(['undefined', 'NaN', 'Infinity']);

export class GlobalScope {
  /** The process's `globalThis`. */
  readonly object: Values;
  /** The globals as the process started with them, and the helpers of rewritten code. */
  readonly initial: Values;
  /** What the next lookup of the name `eval` gives in place of the global. See dynamic-code.ts. */
  nextEval: unknown = null;
  readonly #values: Values = {};
  readonly #changed = new Set<string>();
  readonly #updates: Update[] = [];

  constructor(initial: Values) {
    this.initial = initial;
    const changed = (name: string | symbol, isDone: boolean): boolean => {
      if (isDone && typeof name === 'string' && fastGlobals.includes(name)) {
        this.#changed.add(name);
        const value = this.#values[name];
        for (const update of this.#updates) update(name, value);
      }
      return isDone;
    };
    this.object = new Proxy(this.#values, {
      defineProperty: (to, name, how) => changed(name, Reflect.defineProperty(to, name, how)),
      deleteProperty: (from, name) => changed(name, Reflect.deleteProperty(from, name)),
    });
    initial.globalThis = this.object;
    initial.global = this.object;
    for (const name of Object.keys(initial)) if (!name.startsWith('__')) this.#define(name);
    Object.defineProperty(this.#values, Symbol.toStringTag, { value: 'global' });
  }

  /** Adds globals and helpers before any code runs. */
  add(values: Values): void {
    Object.assign(this.initial, values);
    for (const name of Object.keys(values)) if (!name.startsWith('__')) this.#define(name);
  }

  /** The current value of a parameter. */
  valueOf(name: string): unknown {
    return this.#changed.has(name) ? this.#values[name] : this.initial[name];
  }

  watch(update: Update): void {
    this.#updates.push(update);
  }

  /** The object for `with`. `locals` come first: the imports that a direct `eval` sees. */
  scopeFor(free: FreeNames, locals: Values | null): object {
    const values = this.#values;
    const notDefined = (name: string): never => {
      throw new ReferenceError(`${name} is not defined`);
    };
    return new Proxy(Object.create(null), {
      has: (_, name: string) =>
        name in values ||
        (locals !== null && name in locals) ||
        name in globalThis ||
        runtimeSpecificGlobals.has(name) ||
        free.isCreated(name),
      get: (_, name) => {
        if (typeof name !== 'string') return undefined;
        if (name === 'eval' && this.nextEval !== null) {
          const { nextEval } = this;
          this.nextEval = null;
          return nextEval;
        }
        if (locals !== null && name in locals) return locals[name];
        return name in values || free.isTested(name) ? values[name] : notDefined(name);
      },
      set: (_, name: string, value) =>
        name in values || free.isCreated(name)
          ? Reflect.set(this.object, name, value)
          : notDefined(name),
      deleteProperty: (_, name) => Reflect.deleteProperty(this.object, name),
    });
  }

  #define(name: string): void {
    const { get, value } = Object.getOwnPropertyDescriptor(this.initial, name)!;
    const writable = !constants.has(name);
    const how = { enumerable: enumerableGlobals.has(name), configurable: writable };
    const set = (value: unknown): void =>
      void Object.defineProperty(this.object, name, { ...how, writable, value });
    const access = get === undefined ? { value, writable } : { get: () => this.initial[name], set };
    Object.defineProperty(this.#values, name, { ...how, ...access });
  }
}

/** The globals that become parameters. None of them is made lazily. */
export const fastGlobals: readonly string[] = [
  ...['Object', 'Array', 'Number', 'Boolean', 'String', 'Symbol', 'BigInt', 'Promise', 'RegExp'],
  ...['JSON', 'Proxy', 'Reflect', 'Math', 'Date', 'Map', 'Set', 'WeakMap', 'WeakSet', 'Function'],
  ...['Error', 'TypeError', 'RangeError', 'Infinity', 'NaN', 'undefined', 'parseInt', 'isNaN'],
  ...['parseFloat', 'isFinite', 'ArrayBuffer', 'DataView', 'Uint8Array', 'Int8Array', 'Buffer'],
  ...['Uint16Array', 'Int16Array', 'Uint32Array', 'Int32Array', 'Float32Array', 'Float64Array'],
  ...['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'setImmediate', 'console'],
  ...['clearImmediate', 'queueMicrotask', 'process', 'globalThis', 'global'],
];
