/**
 * The runtime's APIs that reach the real machine, as data: which of them are there on this
 * runtime, and what each is called. Left out is what computes only (hashes, paths, streams), and
 * the microtasks of promises, which the kernel waits for.
 */
export interface AmbientApi {
  /** Where the function is found, and under what name. */
  readonly target: Record<string, unknown>;
  readonly key: string;
  readonly name: string;
  /** Files are also read by modules while they are loaded. */
  readonly isFiles: boolean;
  /** It opens a socket, resolves a name, or starts a process or a thread. */
  readonly isSealed: boolean;
}

type Target = Record<string, unknown>;

const globalFunctions = [
  // What a microtask of its own throws no promise holds: the process would end.
  'queueMicrotask',
  ...['setTimeout', 'setInterval', 'setImmediate', 'fetch', 'WebSocket', 'EventSource'],
  ...['XMLHttpRequest', 'Worker', 'MessageChannel', 'BroadcastChannel', 'prompt'],
  // They work off the thread.
  ...['CompressionStream', 'DecompressionStream'],
  // When memory is collected is the engine's affair.
  ...['WeakRef', 'FinalizationRegistry'],
];

const ofProcess = [
  ...['exit', 'reallyExit', 'abort', 'kill', 'hrtime', 'nextTick', 'uptime', 'cpuUsage', 'cwd'],
  ...['threadCpuUsage', 'execve'],
  ...['memoryUsage', 'resourceUsage', 'availableMemory', 'constrainedMemory', 'chdir', 'dlopen'],
  ...['getActiveResourcesInfo', 'setUncaughtExceptionCaptureCallback'],
];

/** What depends on where the machine stands and on the engine's tables. */
const ofDates = [
  ...['getTimezoneOffset', 'getFullYear', 'getMonth', 'getDate', 'getDay', 'getHours'],
  ...['getMinutes', 'toString', 'toDateString', 'toTimeString', 'toLocaleString'],
  ...['toLocaleDateString', 'toLocaleTimeString'],
];

const fileModules = ['fs', 'fs/promises'];
/** Modules of the runtime that reach out by each of their functions. */
const outwardModules = [
  ...['net', 'tls', 'dgram', 'dns', 'dns/promises', 'http', 'https', 'http2', 'child_process'],
  ...['worker_threads', 'os', 'timers', 'timers/promises', 'perf_hooks'],
  // Gives other bytes on each runtime, and works off the thread.
  'zlib',
];
/** The functions of node:crypto that are random or work off the thread. Hashes are neither. */
const ofCrypto =
  /^(random|generate|getRandomValues|pbkdf2$|scrypt$|hkdf$|argon2$|checkPrime$|prng|rng)/;
/** Of Deno and Bun what computes only. */
const harmless = new Set(['inspect', 'hash', 'deepEquals', 'escapeHTML', 'stringWidth', 'version']);

const sealedNames = new RegExp(
  `^(${[
    'fetch|WebSocket|EventSource|XMLHttpRequest|Worker|node:worker_threads.Worker|process.dlopen',
    'node:(net|tls|https?|http2).(connect|createConnection|request|get)',
    'node:child_process.(exec|spawn|fork).*',
    'node:dns(/promises)?.(lookup|resolve|reverse).*',
    'Deno.(connect.*|listen.*|serve|resolveDns|Command|run|spawn.*|dlopen)',
    'Bun.(connect|listen|serve|udpSocket|fetch|spawn.*|\\$|sql|SQL|RedisClient|S3Client)',
  ].join('|')})$`,
);
/** The methods in which those functions end. A reference taken before a trial cannot avoid them. */
const sealedMethods = [
  ['net', 'Socket', /^connect$/],
  ['net', 'Server', /^listen$/],
  ['dgram', 'Socket', /^(bind|connect|send)$/],
  ['dns', 'Resolver', /^(resolve|reverse)/],
  ['dns/promises', 'Resolver', /^(resolve|reverse)/],
  ['child_process', 'ChildProcess', /^spawn$/],
] as const;

/** Those that exist on this runtime. */
export function findAmbientApis(): AmbientApi[] {
  const world = globalThis as unknown as Target;
  const apis: AmbientApi[] = [];
  const add = (target: unknown, keys: readonly string[], prefix: string, isFiles = false): void => {
    for (const key of keys) {
      const name = prefix + key;
      // Deno loads some of its functions in a getter.
      const isLazy = prefix === 'Deno.' && sealedNames.test(name);
      if (isLazy || functionAt(target, key)) {
        apis.push({
          target: target as Target,
          key,
          name,
          isFiles,
          isSealed: sealedNames.test(name),
        });
      }
    }
  };
  const seal = (target: unknown, keys: RegExp, prefix: string): void => {
    for (const key of functionsOf(target).filter((one) => keys.test(one)))
      apis.push({
        target: target as Target,
        key,
        name: prefix + key,
        isFiles: false,
        isSealed: true,
      });
  };
  for (const [name, kind, keys] of sealedMethods) {
    for (const [, module] of runtimeModules([name]))
      seal((module[kind] as Target).prototype, keys, `node:${name}.${kind}.`);
  }
  seal((world.Bun as Target | undefined)?.dns, /^(lookup|resolve|reverse|prefetch)/, 'Bun.dns.');
  const { Command } = (world.Deno ?? {}) as Record<string, Target | undefined>;
  seal(Command?.prototype, /^(spawn|output)/, 'Deno.Command.');
  const names = nodeBinding('cares_wrap');
  seal(names, /^get(addr|name)info$/, 'node:dns.');
  seal((names?.ChannelWrap as Target | undefined)?.prototype, /^(query|getHost)/, 'node:dns.');
  seal(nodeBinding('spawn_sync'), /^spawn$/, 'node:child_process.');
  add(world, globalFunctions, '');
  add(Math, ['random'], 'Math.');
  add(Atomics, ['wait', 'waitAsync'], 'Atomics.');
  add(Date.prototype, ofDates, 'Date.prototype.');
  // Node can be built without Temporal.
  const now = (world.Temporal as Target | undefined)?.Now;
  add(now, functionsOf(now), 'Temporal.Now.');
  add(URL, ['createObjectURL'], 'URL.');
  add(String.prototype, ['localeCompare'], 'String.prototype.');
  add(world.performance, functionsOf(world.performance), 'performance.');
  add(world.process, ofProcess, 'process.');
  const crypto = world.crypto as Target | undefined;
  add(crypto, ['randomUUID', 'getRandomValues'], 'crypto.');
  add(crypto?.subtle, functionsOf(crypto?.subtle), 'crypto.subtle.');
  for (const runtime of ['Deno', 'Bun']) {
    const functions = Object.keys((world[runtime] as object | undefined) ?? {});
    add(
      world[runtime],
      functions.filter((key) => !harmless.has(key)),
      `${runtime}.`,
    );
  }
  for (const [name, module] of runtimeModules([...fileModules, ...outwardModules])) {
    const isFiles = fileModules.includes(name);
    add(module, Object.keys(module), `node:${name}.`, isFiles);
  }
  for (const [, module] of runtimeModules(['crypto'])) {
    add(
      module,
      Object.keys(module).filter((key) => ofCrypto.test(key)),
      'node:crypto.',
    );
  }
  return apis;
}

/** Named imports of the runtime's modules are as the modules are from now on, except on Deno. */
export function syncNamedImports(): void {
  for (const [, module] of runtimeModules(['module'])) {
    (module.syncBuiltinESMExports as (() => void) | undefined)?.();
  }
}

/** Node's native side of the functions that end in no method. */
function nodeBinding(name: string): Target | undefined {
  if ('Bun' in globalThis) return undefined;
  try {
    return (process as unknown as { binding(name: string): Target }).binding(name);
  } catch {
    // The permission model forbids it.
    return undefined;
  }
}

function runtimeModules(names: readonly string[]): [string, Target][] {
  const { process } = globalThis as { process?: { getBuiltinModule?: (name: string) => unknown } };
  return names.flatMap((name): [string, Target][] => {
    const module = process?.getBuiltinModule?.(`node:${name}`) as Target | undefined;
    return module === undefined ? [] : [[name, module]];
  });
}

/** Whether a function stands there. But for globals, getters are not touched, since some warn. */
function functionAt(target: unknown, key: string): boolean {
  if (target === globalThis) return typeof (target as unknown as Target)[key] === 'function';
  for (let at: unknown = target; at !== null && at !== undefined; at = Object.getPrototypeOf(at)) {
    const descriptor = Object.getOwnPropertyDescriptor(at, key);
    if (descriptor !== undefined) return typeof descriptor.value === 'function';
  }
  return false;
}

/** The names of an object's functions, also of inherited ones. */
function functionsOf(target: unknown): string[] {
  const names = new Set<string>();
  for (
    let at: unknown = target;
    at !== null && at !== undefined && at !== Object.prototype && at !== EventTarget.prototype;
    at = Object.getPrototypeOf(at)
  ) {
    for (const key of Object.getOwnPropertyNames(at)) {
      if (key !== 'constructor' && functionAt(target, key)) names.add(key);
    }
  }
  return [...names];
}
