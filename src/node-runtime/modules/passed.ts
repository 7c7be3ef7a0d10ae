/** Modules of the runtime that compute only, each as a copy for its process. */
import { fileURLToPath, isAbsolute, pathToFileURL, portablePath } from '../../base/paths.ts';
import type { MakeModule } from './context.ts';
import { refusedCall, refusedMethods } from './refusals.ts';
import { refusedObjects } from './refused-modules.ts';
import { copyOf, lackingAdvice, runtimeModule } from './runtime.ts';

type AnyFunction = (...values: unknown[]) => unknown;

export const pass =
  (name: string): MakeModule =>
  () =>
    copyOf(name);

export const makeConstants: MakeModule = () => ({ ...runtimeModule('constants') });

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

export const makeUrl: MakeModule = ({ module, globals }) => {
  const { resolve } = module('path') as { resolve: AnyFunction };
  // The runtime would resolve a relative path against the real working directory.
  const absolute = (path: unknown): unknown =>
    typeof path === 'string' && !isAbsolute(path) ? `${resolve()}/${path}` : path;
  return {
    ...copyOf('url'),
    URLPattern: globals.URLPattern,
    fileURLToPath,
    fileURLToPathBuffer: (url: string | URL) => Buffer.from(fileURLToPath(url)),
    pathToFileURL: (path: unknown) => pathToFileURL(absolute(path) as string),
  };
};

/** Node 25 has removed `SlowBuffer`, which the packages of older services use as they load. */
export const makeBuffer: MakeModule = ({ globals }) => {
  function SlowBuffer(size: number): Buffer {
    return Buffer.alloc(size);
  }
  Object.setPrototypeOf(SlowBuffer.prototype, Uint8Array.prototype);
  return Object.assign(copyOf('buffer'), {
    SlowBuffer,
    isLatin1: (text: string) => !/[\u0100-\uffff]/.test(text),
    Blob: globals.Blob,
    File: globals.File,
  });
};

/** Of node:v8 what turns values into bytes and back. */
export const makeV8: MakeModule = () => {
  // Bun's functions of these names have another format.
  const [serialize, deserialize] = ['serialize', 'deserialize'].map((name) =>
    'Bun' in globalThis ? refusedCall('v8', name, lackingAdvice) : runtimeModule('v8')![name],
  );
  const statistics = {
    total_heap_size: 1 << 26,
    used_heap_size: 1 << 25,
    heap_size_limit: 1 << 30,
  };
  const ofSnapshots = 'addDeserializeCallback addSerializeCallback setDeserializeMainFunction';
  return {
    ...refusedObjects('v8', 'promiseHooks'),
    serialize,
    deserialize,
    getHeapStatistics: () => statistics,
    getHeapSpaceStatistics: () => [],
    setFlagsFromString() {},
    startupSnapshot: {
      ...refusedMethods('v8', 'startupSnapshot', ofSnapshots),
      isBuildingSnapshot: () => false,
    },
  };
};
