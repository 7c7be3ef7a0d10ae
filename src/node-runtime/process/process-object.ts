/**
 * `process` as foreign code sees it: one Linux machine with one processor, the same on every
 * runtime and in every trial. What it says of memory and load is fixed; what it says of time is
 * simulated.
 */
import type { EventEmitter } from 'node:events';
import { posix } from 'node:path';
import { inspect } from 'node:util';
import { microsPerMs, microsPerSecond } from '../../base/time.ts';
import { addonAdvice } from '../loader/refused.ts';
import { refusedFunction, refusedMethods } from '../modules/refusals.ts';
import { versionMembers } from './node-version.ts';
import type { Realm } from './realm.ts';

export interface ProcessOptions {
  readonly entry: string;
  readonly cwd: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly nodeVersion: string | undefined;
}

/** What the rest of the wing needs of it. */
export interface ForeignProcess extends EventEmitter {
  exitCode: number | undefined;
  readonly version: string;
  readonly env: Record<string, string>;
  cwd(): string;
}

const memoryBytes = 1 << 30;
const nanosPerMicro = 1000;
const signals: Readonly<Record<string, number>> = {
  ...{ SIGHUP: 1, SIGINT: 2, SIGQUIT: 3, SIGABRT: 6, SIGKILL: 9, SIGUSR1: 10, SIGUSR2: 12 },
  ...{ SIGPIPE: 13, SIGALRM: 14, SIGTERM: 15, SIGCONT: 18, SIGSTOP: 19 },
};

/** Members without those of an emitter, which the module `events` of the process adds later. */
export function processMembers(realm: Realm, options: ProcessOptions): Record<string, unknown> {
  const { host } = realm;
  const startUs = host.clock.monotonicUs();
  const pid = 2 + host.random.stream('foreign/pid').int(30_000);
  const members: Record<string, unknown> = {
    ...constants,
    ...versionMembers(options.nodeVersion),
    ...refusals,
    pid,
    argv: [constants.execPath, options.entry, ...options.args],
    env: environment(options.env),
    exitCode: undefined,
    nextTick(callback: (...values: unknown[]) => void, ...values: unknown[]) {
      if (typeof callback !== 'function') throw new TypeError('The callback must be a function');
      realm.nextTick(values.length === 0 ? (callback as () => void) : () => callback(...values));
    },
    uptime: () => (realm.readClock().monotonicUs() - startUs) / microsPerSecond,
    hrtime: highResolutionTime(realm),
    exit(code?: number | string) {
      const given = code === undefined ? members.exitCode : Number(code);
      if (code !== undefined) members.exitCode = given;
      realm.exit((given as number | undefined) ?? 0);
    },
    reallyExit: (code = 0) => realm.exit(code),
    abort: () => realm.exit(134, 'abort'),
    ...directories(options.cwd),
    ...credentials(),
    kill: (target: number, signal: string | number = 'SIGTERM') => kill(realm, pid, target, signal),
    emitWarning(warning: unknown) {
      realm.output(
        'stderr',
        `(node:${pid}) ${warning instanceof Error ? warning.message : warning}\n`,
      );
      const error = warning instanceof Error ? warning : new Error(String(warning));
      realm.nextTick(() => realm.events.emit('warning', error));
    },
  };
  Object.defineProperty(members, Symbol.toStringTag, { value: 'process', configurable: true });
  return members;
}

/** Whatever is put there becomes a text, as the system has no other values. */
function environment(given: Readonly<Record<string, string>>): Record<string, string> {
  const values = { ...given };
  // Node would print it as a proxy.
  Object.defineProperty(values, inspect.custom, {
    value: () => ({ ...values }),
    configurable: true,
  });
  return new Proxy<Record<string, string>>(values, {
    set: (target, name, value) => Reflect.set(target, name, `${value}`),
    defineProperty: (target, name, descriptor) =>
      Reflect.defineProperty(target, name, { ...descriptor, value: `${descriptor.value}` }),
  });
}

function highResolutionTime(realm: Realm) {
  const hrtime = (since?: readonly [number, number]): [number, number] => {
    const now = realm.readClock().monotonicUs();
    const time: [number, number] = [
      Math.floor(now / microsPerSecond),
      (now % microsPerSecond) * nanosPerMicro,
    ];
    if (since === undefined) return time;
    const nanos = time[1] - since[1];
    return nanos < 0
      ? [time[0] - since[0] - 1, nanos + 1_000_000_000]
      : [time[0] - since[0], nanos];
  };
  return Object.assign(hrtime, {
    bigint: () => BigInt(realm.readClock().monotonicUs()) * BigInt(nanosPerMicro),
  });
}

function directories(start: string) {
  let directory = start;
  return {
    cwd: () => directory,
    chdir(to: string) {
      directory = posix.resolve(directory, to);
    },
    umask: () => 0o22,
  };
}

/** The process starts as root. Its ids can change, but no file checks them. */
function credentials(): Record<string, unknown> {
  const ids = { uid: 0, euid: 0, gid: 0, egid: 0 };
  let groups = [0];
  // The machine has no list of users, so every other name is one ordinary user.
  const idOf = (id: number | string): number =>
    typeof id === 'number' ? id : id === 'root' ? 0 : 1000;
  const members: Record<string, unknown> = {
    getgroups: () => [...groups],
    setgroups(given: (number | string)[]) {
      groups = given.map(idOf);
    },
  };
  for (const name of ['uid', 'euid', 'gid', 'egid'] as const) {
    members[`get${name}`] = () => ids[name];
    members[`set${name}`] = (id: number | string) =>
      void Object.assign(ids, { [name]: idOf(id), [name.replace(/^e?/, 'e')]: idOf(id) });
  }
  return members;
}

/** A process may signal itself; there is no other on its machine. */
function kill(realm: Realm, pid: number, target: number, signal: string | number): boolean {
  if (target !== pid) {
    throw Object.assign(new Error('kill ESRCH'), { code: 'ESRCH', errno: -3, syscall: 'kill' });
  }
  if (signal === 0) return true;
  const name = typeof signal === 'string' ? signal : nameOfSignal(signal);
  realm.later(() => receiveSignal(realm, name));
  return true;
}

const nameOfSignal = (number: number): string =>
  Object.keys(signals).find((name) => signals[name] === number) ?? 'SIGTERM';

/** A signal that nobody listens for ends the process, as the system would. */
export function receiveSignal(realm: Realm, name: string): void {
  const number = signals[name] ?? 15;
  realm.probe?.signaled(name);
  if (name !== 'SIGKILL' && realm.events.has(name)) realm.events.emit(name, name, number);
  else if (name !== 'SIGCONT') realm.end(128 + number, name);
}

type Referable = Record<string | symbol, (() => void) | undefined> | null | undefined;

const referencing = (name: 'ref' | 'unref') => (target: Referable) =>
  void (target?.[Symbol.for(`nodejs.${name}`)] ?? target?.[name])?.call(target);

/** `process.finalization`. No object is ever collected, so every registered callback runs. */
export function finalization(process: EventEmitter): object {
  const undoers = new Map<object, (() => void)[]>();
  const registering = (event: string) => (target: object, run: (...values: unknown[]) => void) => {
    const listener = (): void => run(target, event);
    process.once(event, listener);
    undoers.getOrInsert(target, []).push(() => process.off(event, listener));
  };
  return {
    register: registering('exit'),
    registerBeforeExit: registering('beforeExit'),
    unregister(target: object) {
      for (const undo of undoers.get(target)?.splice(0) ?? []) undo();
    },
  };
}

const constants = {
  title: 'node',
  arch: 'x64',
  platform: 'linux',
  argv0: 'node',
  execPath: '/usr/bin/node',
  execArgv: [],
  ppid: 1,
  debugPort: 9229,
  domain: null,
  moduleLoadList: [],
  sourceMapsEnabled: false,
  _exiting: false,
  _preload_modules: [],
  features: {
    inspector: false,
    debug: false,
    uv: true,
    ipv6: true,
    tls: true,
    tls_alpn: true,
    tls_sni: true,
    tls_ocsp: true,
    openssl_is_boringssl: false,
    cached_builtins: true,
    require_module: true,
    dtls: false,
    quic: false,
    typescript: 'strip',
  },
  config: { variables: {}, target_defaults: {} },
  connected: false,
  noDeprecation: false,
  throwDeprecation: false,
  // Addon loaders read the C library from it, and would otherwise start `ldd`.
  report: {
    ...refusedMethods('process', 'report', 'writeReport'),
    getReport: () => ({ header: { glibcVersionRuntime: '2.36' }, sharedObjects: [] }),
  },
  allowedNodeEnvironmentFlags: new Set(),
  memoryUsage: Object.assign(
    () => ({
      rss: memoryBytes / 8,
      heapTotal: memoryBytes / 16,
      heapUsed: memoryBytes / 32,
      external: 0,
      arrayBuffers: 0,
    }),
    { rss: () => memoryBytes / 8 },
  ),
  availableMemory: () => memoryBytes,
  constrainedMemory: () => memoryBytes,
  cpuUsage: () => ({ user: 0, system: 0 }),
  threadCpuUsage: () => ({ user: 0, system: 0 }),
  resourceUsage: () => ({ userCPUTime: 0, systemCPUTime: 0, maxRSS: memoryBytes / 8192 }),
  getActiveResourcesInfo: () => [],
  // prom-client calls these two if they exist.
  _getActiveHandles: () => [],
  _getActiveRequests: () => [],
  ref: referencing('ref'),
  unref: referencing('unref'),
  setSourceMapsEnabled() {},
  hasUncaughtExceptionCaptureCallback: () => false,
} as const;

const refusals = {
  binding: refusedFunction('process.binding'),
  dlopen: refusedFunction('process.dlopen', addonAdvice),
  // A process without a parent has no channel to it, and packages look whether there is one.
  send: undefined,
  disconnect: undefined,
};

/** Milliseconds since the process began, with a fraction: what `performance.now` tells. */
export function sinceStartMs(realm: Realm): () => number {
  const startUs = realm.host.clock.monotonicUs();
  return () => (realm.readClock().monotonicUs() - startUs) / microsPerMs;
}
