/** Modules of the runtime that compute only, each as a copy for its process. */
import { fileURLToPath, isAbsolute, pathToFileURL, portablePath } from '../../base/paths.ts';
import { parseEnv } from '../process/env-files.ts';
import type { Realm } from '../process/realm.ts';
import { codedError, type MakeModule, type ModuleContext } from './context.ts';
import { copyOf, runtimeModule } from './runtime.ts';

type Callback = (error: unknown, value?: unknown) => void;
type AnyFunction = (...values: unknown[]) => unknown;

export const pass =
  (name: string): MakeModule =>
  () =>
    copyOf(name);

/** Modules that are functions are handed through as they are. */
export const passFunction =
  (name: string): MakeModule =>
  () =>
    runtimeModule(name);

/** Paths are those of Linux, and relative to the directory of the simulated process. */
export const makePath: MakeModule = ({ process }) => {
  const posix = copyOf('path/posix') as Record<string, AnyFunction>;
  const { resolve, relative } = posix as { resolve: AnyFunction; relative: AnyFunction };
  const absolute = (...parts: unknown[]): unknown =>
    resolve(
      process.cwd(),
      ...parts.map((one) => (typeof one === 'string' ? portablePath(one) : one)),
    );
  const path: Record<string, unknown> = {
    ...posix,
    resolve: absolute,
    relative: (from: unknown, to: unknown) => relative(absolute(from), absolute(to)),
    win32: runtimeModule('path/win32'),
  };
  path.posix = path;
  return path;
};

export const makeUrl: MakeModule = ({ module }) => {
  const { resolve } = module('path') as { resolve: AnyFunction };
  // The runtime would resolve a relative path against the real working directory.
  const absolute = (path: unknown): unknown =>
    typeof path === 'string' && !isAbsolute(path) ? `${resolve()}/${path}` : path;
  return {
    ...copyOf('url'),
    fileURLToPath,
    pathToFileURL: (path: unknown) => pathToFileURL(absolute(path) as string),
  };
};

const { types } = runtimeModule('util') as unknown as typeof import('node:util');
const isObject = (value: unknown): boolean => value !== null && typeof value === 'object';

/** Node 20 has them, and Node 23 has removed them. */
const typeChecks: Record<string, (value: unknown) => boolean> = {
  isBoolean: (value) => typeof value === 'boolean',
  isBuffer: Buffer.isBuffer,
  isDate: types.isDate,
  isError: (value) => types.isNativeError(value) || value instanceof Error,
  isFunction: (value) => typeof value === 'function',
  isNull: (value) => value === null,
  isNullOrUndefined: (value) => value === null || value === undefined,
  isNumber: (value) => typeof value === 'number',
  isObject,
  isPrimitive: (value) => !isObject(value) && typeof value !== 'function',
  isRegExp: types.isRegExp,
  isString: (value) => typeof value === 'string',
  isSymbol: (value) => typeof value === 'symbol',
  isUndefined: (value) => value === undefined,
};

/** Node 25 has removed `SlowBuffer`, and Node 24 warns of it on the real standard error. */
export const makeBuffer: MakeModule = () => {
  function SlowBuffer(size: number): Buffer {
    return Buffer.alloc(size);
  }
  Object.setPrototypeOf(SlowBuffer.prototype, Uint8Array.prototype);
  return Object.assign(
    copyOf('buffer', (key) => key === 'SlowBuffer'),
    { SlowBuffer },
  );
};

export const makeUtil: MakeModule = (context) => {
  const { realm, process } = context;
  const util = copyOf('util');
  const parseArgs = util.parseArgs as AnyFunction;
  return Object.assign(util, typeChecks, {
    callbackify: callbackify(realm),
    debuglog: (section: string) => debugLog(context, section),
    debug: (section: string) => debugLog(context, section),
    deprecate: (run: unknown) => run,
    inherits: util.inherits,
    parseEnv,
    parseArgs: (options: object = {}) =>
      parseArgs({ args: (process as unknown as { argv: string[] }).argv.slice(2), ...options }),
    aborted: (signal: AbortSignal) =>
      new Promise<void>((resolve) => {
        if (signal.aborted) resolve();
        else signal.addEventListener('abort', () => resolve(), { once: true });
      }),
  });
};

/** A function that promises, as one that calls back in a tick of its own. */
function callbackify(realm: Realm) {
  return (run: (...values: unknown[]) => Promise<unknown>) =>
    function (this: unknown, ...values: unknown[]): void {
      const callback = values.pop() as Callback;
      run.apply(this, values).then(
        (value) => realm.nextTick(() => callback(null, value)),
        (error: unknown) =>
          realm.nextTick(() =>
            callback(
              error ??
                codedError('ERR_FALSY_VALUE_REJECTION', 'Promise was rejected with a falsy value'),
            ),
          ),
      );
    };
}

function debugLog({ process, globals }: ModuleContext, section: string): unknown {
  const enabled = new RegExp(`(^|,)${section}(,|$)`, 'i').test(process.env.NODE_DEBUG ?? '');
  const { error } = globals.console as { error: AnyFunction };
  const log = enabled
    ? (...values: unknown[]) => void error(`${section.toUpperCase()}:`, ...values)
    : () => {};
  return Object.assign(log, { enabled });
}

/** Of node:v8 what turns values into bytes and back. */
export const makeV8: MakeModule = () => {
  const { serialize, deserialize } = runtimeModule('v8') ?? {};
  const statistics = {
    total_heap_size: 1 << 26,
    used_heap_size: 1 << 25,
    heap_size_limit: 1 << 30,
  };
  return {
    serialize,
    deserialize,
    getHeapStatistics: () => statistics,
    getHeapSpaceStatistics: () => [],
    setFlagsFromString() {},
    startupSnapshot: { isBuildingSnapshot: () => false },
  };
};
