/**
 * The globals that stand in for the runtime's while foreign code runs: whatever has to do with
 * time, chance, the outside or the engine. global-names.ts lists those that are the runtime's own.
 */

import { refusedFunction } from '../modules/refusals.ts';
import { blobClasses } from '../modules/web/blobs.ts';
import type { Web } from '../modules/web/web.ts';
import { simulatedAtomics } from './atomics.ts';
import { cloneWithDates } from './dates.ts';
import { eventGlobals } from './event-times.ts';
import { passedGlobals } from './global-names.ts';
import { localizers } from './locale.ts';
import type { Realm } from './realm.ts';

export type Globals = Record<string, unknown>;

export interface GlobalParts {
  readonly realm: Realm;
  readonly process: unknown;
  readonly timers: Globals;
  readonly date: DateConstructor;
  readonly math: Math;
  readonly nowMs: () => number;
  readonly zone: () => string;
  readonly webStreams: () => Web;
  readonly console: unknown;
  /** Made when they are first used, since they take time to load. */
  readonly lazy: Readonly<Record<string, () => unknown>>;
}

const oneThread = 'a simulated machine has one thread';

export function makeGlobals(parts: GlobalParts): Globals {
  const { realm } = parts;
  const globals: Globals = {};
  for (const name of passedGlobals) globals[name] = (globalThis as Globals)[name];
  Object.assign(globals, parts.timers, {
    process: parts.process,
    Date: parts.date,
    Math: parts.math,
    console: parts.console,
    queueMicrotask: microtasks(realm),
    structuredClone: cloneWithDates(parts.date),
    ...localizers(parts.zone),
    __counts: realm.counts,
    __probe: realm.probe?.global,
    __loops: () => realm.loops(),
    __spins: Object.assign(() => realm.spins(), { forever: new Promise(() => {}) }),
    ...eventGlobals(parts.nowMs, parts.timers.setTimeout as never),
    ...blobClasses(parts.webStreams, parts.date.now),
    // reflect-metadata keeps its registry on this object, which must end with the process.
    Reflect: Object.create(Object.prototype, Object.getOwnPropertyDescriptors(Reflect)),
    WeakRef: StrongRef,
    FinalizationRegistry: NoFinalization,
    MessageChannel: refusedFunction('MessageChannel', oneThread),
    BroadcastChannel: refusedFunction('BroadcastChannel', oneThread),
    WebAssembly: webAssembly(),
  });
  for (const [name, make] of Object.entries(parts.lazy)) defineLazily(globals, name, make);
  defineLazily(globals, 'Atomics', () => simulatedAtomics(realm));
  return globals;
}

export function defineLazily(target: object, name: string, make: () => unknown): void {
  const define = (value: unknown): void =>
    void Object.defineProperty(target, name, {
      value,
      writable: true,
      enumerable: true,
      configurable: true,
    });
  Object.defineProperty(target, name, {
    get() {
      const value = make();
      define(value);
      return value;
    },
    set: define,
    enumerable: true,
    configurable: true,
  });
}

/** A microtask is a promise job; what it throws is an exception of the process. */
function microtasks(realm: Realm) {
  return (callback: () => void): void => {
    if (typeof callback !== 'function') throw new TypeError('The callback must be a function');
    const bound = realm.bind(callback);
    void Promise.resolve().then(() => {
      try {
        if (!realm.hasEnded && !realm.spins()) bound();
      } catch (error) {
        realm.uncaught(error, 'uncaughtException');
      }
    });
  };
}

/** Whether memory was collected shows when is the engine's affair; here it never is. */
class StrongRef {
  readonly #target: unknown;

  constructor(target: unknown) {
    this.#target = target;
  }

  deref(): unknown {
    return this.#target;
  }
}

class NoFinalization {
  register(): void {}

  unregister(): boolean {
    return false;
  }
}

interface WasmInterface {
  readonly Module: new (bytes: unknown) => object;
  readonly Instance: new (module: object, imports: unknown) => object;
}

/** Compiling off the thread would end at a time of the engine's choice; here it is done at once. */
function webAssembly(): unknown {
  const real = (globalThis as unknown as { WebAssembly: WasmInterface }).WebAssembly;
  const compile = async (bytes: unknown): Promise<object> => new real.Module(bytes);
  const instantiate = async (from: unknown, imports?: unknown): Promise<object> => {
    if (from instanceof real.Module) return new real.Instance(from, imports);
    const module = new real.Module(from);
    return { module, instance: new real.Instance(module, imports) };
  };
  type Source = Response | Promise<Response>;
  const own: Globals = {
    compile,
    instantiate,
    compileStreaming: async (source: Source) => compile(await (await source).arrayBuffer()),
    instantiateStreaming: async (source: Source, imports?: unknown) =>
      instantiate(await (await source).arrayBuffer(), imports),
  };
  return new Proxy(real, {
    get: (target, key) => own[key as string] ?? Reflect.get(target, key),
  });
}
