/** What refused modules still provide: values, and facts that code asks for before a call. */
import { defineLazily } from '../process/globals.ts';
import { refusing } from '../runtimes/unsupported.ts';
import type { MakeModule } from './context.ts';
import { advice, usualAdvice } from './refusals.ts';
import { runtimeModule } from './runtime.ts';
import { lockManager } from './web/locks.ts';

type Members = Record<string, unknown>;

export const withoutMembers: MakeModule = () => ({});

/** Exports that are objects. Calling any of their members throws. */
export const refusedObjects = (module: string, ...names: string[]): Members =>
  Object.fromEntries(
    names.map((name) => [name, refusing(`node:${module}.${name}`, advice[module] ?? usualAdvice)]),
  );

/** The runtime's module loads only if its constants are read, because loading may print a warning. */
export const withConstants =
  (name: string, members: Members = {}): MakeModule =>
  () => {
    const module = { ...members };
    defineLazily(module, 'constants', () => runtimeModule(name)?.constants ?? {});
    return module;
  };

export const makeHttp2 = withConstants('http2', { sensitiveHeaders: Symbol('sensitiveHeaders') });

export const makeInspector: MakeModule = () => ({
  ...refusedObjects('inspector', 'console', 'Network', 'NetworkResources', 'DOMStorage'),
  url: () => undefined,
});

export const makeDomain: MakeModule = () => ({ _stack: [], active: null });
export const makeFfi: MakeModule = () => ({ suffix: 'so', ...refusedObjects('ffi', 'types') });
export const makeSea: MakeModule = () => ({ isSea: () => false });
export const makeTest: MakeModule = () => refusedObjects('test', 'mock', 'snapshot', 'assert');

export const makeRepl: MakeModule = () => ({
  REPL_MODE_SLOPPY: Symbol('repl-sloppy'),
  REPL_MODE_STRICT: Symbol('repl-strict'),
});

export const makeWorkerThreads: MakeModule = ({ globals }) => ({
  // The `navigator` of a service for Deno or Bun has none.
  locks: (globals.navigator as { locks?: object }).locks ?? lockManager(),
  isMainThread: true,
  isInternalThread: false,
  threadId: 0,
  threadName: '',
  parentPort: null,
  workerData: null,
  resourceLimits: {},
  SHARE_ENV: Symbol.for('nodejs.worker_threads.SHARE_ENV'),
  // No message is ever posted to another thread.
  markAsUncloneable() {},
  markAsUntransferable() {},
});

/** As in Node, a process with NODE_UNIQUE_ID is a worker. It has no primary to send messages to. */
export const makeCluster: MakeModule = ({ process, module }) => {
  const Emitter = module('events') as new () => object;
  const id = process.env.NODE_UNIQUE_ID;
  return Object.assign(new Emitter(), {
    isPrimary: !id,
    isMaster: !id,
    isWorker: Boolean(id),
    worker: id ? Object.assign(new Emitter(), { id: Number(id), process }) : undefined,
    workers: {},
    settings: {},
    SCHED_NONE: 1,
    SCHED_RR: 2,
    schedulingPolicy: 2,
    // They only configure `fork`, which is refused.
    setupPrimary() {},
    setupMaster() {},
  });
};
