/** Starts PostgreSQL's own postmaster in a new instance of the patched module. */
import type { Micros } from '../../../base/ids.ts';
import { msToMicros } from '../../../base/time.ts';
import {
  instantiateWasm,
  loadEmscripten,
  type Surroundings,
} from '../../../node-runtime/emscripten.ts';
import { backendHooks, watchTransactions } from './backend-hooks.ts';
import { EngineLimit } from './errors.ts';
import { copyOnWrite, dataPath, type FileSystem } from './files.ts';
import { type CFunction, Exit, Kernel, type Process, type Runtime, signal } from './kernel.ts';
import { Libraries } from './libraries.ts';
import { Memory } from './memory.ts';
import { fileBundle, mainModule, pgliteFile } from './package.ts';
import { type HookName, type Hooks, hookAddress, hookTypes } from './patches.ts';
import { Sockets } from './sockets.ts';
import { blockingCalls, exit, memoryCalls, processCalls } from './system-calls.ts';

export interface StartOptions extends Pick<Surroundings, 'nowMs' | 'fillRandom'> {
  monotonicUs(): Micros;
  /** Fills the file system. */
  prepare(fs: FileSystem): void;
  log(line: string): void;
  readonly maxConnections: number;
}

/** Nothing runs unless its owner calls `kernel.run`. */
export interface Engine {
  readonly kernel: Kernel;
  readonly sockets: Sockets;
  readonly postmaster: Process;
}

interface Parts extends Omit<Engine, 'postmaster'> {
  readonly libraries: Libraries;
}

const program = '/pglite/bin/postgres';

const settings = {
  listen_addresses: '127.0.0.1',
  unix_socket_directories: '',
  shared_buffers: '16MB',
  min_dynamic_shared_memory: '4MB',
  max_files_per_process: 200,
  // With the frames that `suspend.ts` adds, this stays below the native stack of every runtime.
  max_stack_depth: '600kB',
  // Parallel workers spin until another one runs, and nothing preempts them.
  max_parallel_workers: 0,
  max_parallel_workers_per_gather: 0,
  max_parallel_maintenance_workers: 0,
  max_logical_replication_workers: 0,
  autovacuum: 'off',
  bgwriter_delay: '10s',
  restart_after_crash: 'off',
  io_method: 'sync',
  // `fdatasync` does nothing in this build.
  wal_sync_method: 'fsync',
  log_line_prefix: '[%p] ',
  log_checkpoints: 'off',
};

/** Resolves within the current event. */
export async function startEngine(options: StartOptions): Promise<Engine> {
  const { kernel, sockets } = await instantiate(options);
  const { c, memory, runtime } = kernel;
  runtime.FS.chmod(program, 0o555);
  copyOnWrite(runtime.FS);
  options.prepare(runtime.FS);
  sockets.listen();
  const all = Object.entries({ ...settings, max_connections: options.maxConnections });
  const words = [program, '-D', dataPath, ...all.map((one) => `--${one.join('=')}`)];
  const argv = c.calloc!(words.length + 1, 4);
  for (const [at, word] of words.entries())
    memory.setWord(argv + 4 * at, runtime.stringToNewUTF8(word));
  const postmaster = kernel.fork(runtime.FS.streams, () => c.__main_argc_argv!(words.length, argv));
  const engine = { kernel, sockets, postmaster };
  settle(engine, () => true);
  return engine;
}

/** Runs the chosen processes until all of them wait. Takes no virtual time. */
export function settle({ kernel }: Engine, isChosen: (one: Process) => boolean): void {
  for (let hasRun = true; hasRun;) {
    hasRun = false;
    for (const one of kernel.processes.values()) {
      if (!isChosen(one) || !kernel.isReady(one)) continue;
      kernel.run(one);
      hasRun = true;
    }
  }
}

async function instantiate({ nowMs, fillRandom, monotonicUs, log }: StartOptions): Promise<Parts> {
  const module = mainModule();
  const memory = new Memory();
  let parts!: Parts;
  let c: Kernel['c'];
  let dlopen: CFunction;
  const compile: Surroundings['compile'] = (bytes) => parts?.libraries.compile(bytes);
  const loaded = loadEmscripten(pgliteFile('pglite.cjs'), { nowMs, fillRandom, compile });
  const beforeStart = (runtime: Runtime): void => {
    Object.assign(runtime.ENV, { TZ: 'UTC', LANG: 'en_US.UTF-8', ICU_DATA: '/pglite/icu' });
    const kernel = new Kernel(memory, runtime, c, monotonicUs);
    parts = { kernel, sockets: new Sockets(kernel), libraries: new Libraries(kernel, dlopen) };
    for (const [name, hook] of Object.entries(hooksOf(parts)))
      memory.setWord(hookAddress(name), runtime.addFunction(hook, hookTypes[name as HookName]));
  };
  await (loaded as { default(options: object): Promise<Runtime> }).default({
    thisProgram: program,
    noExitRuntime: true,
    wasmMemory: memory.wasm,
    stdin: () => null,
    print: log,
    printErr: log,
    getPreloadedPackage: fileBundle,
    preRun: [beforeStart],
    instantiateWasm(imports: { env: Kernel['c'] }, done: (...made: object[]) => void): void {
      dlopen = imports.env._dlopen_js!;
      Object.assign(
        imports.env,
        importsOf(imports.env, () => parts),
      );
      const instance = instantiateWasm(module, imports);
      c = instance.exports as Kernel['c'];
      done(instance, module);
    },
  });
  return parts;
}

const hooksOf = ({ kernel, sockets, libraries }: Parts): Hooks<HookName> => ({
  ...processCalls(kernel, sockets),
  ...blockingCalls(kernel),
  ...memoryCalls(kernel),
  ...backendHooks(kernel, sockets),
  pgl_recv: (_fd, at, most) => sockets.receive(at, most),
  pgl_send: (_fd, at, length) => sockets.send(at, length),
  calloc: (count, size) => libraries.calloc(count, size),
  LWLockQueueSelf() {
    throw new EngineLimit('ORDEAL_POSTGRES_LWLOCK');
  },
});

const importsOf = ({ _dlopen_js, _dlsym_js }: Kernel['c'], parts: () => Parts): Kernel['c'] => ({
  exit,
  proc_exit: exit,
  _abort_js() {
    throw new Exit(signal.ABRT);
  },
  _setitimer_js(_which, ms) {
    const { kernel } = parts();
    kernel.current.alarmUs = ms > 0 ? kernel.nowUs() + msToMicros(Math.ceil(ms)) : Infinity;
    return 0;
  },
  _dlopen_js: (handle) => parts().libraries.open(handle),
  _dlsym_js(handle, ...others) {
    // Another backend may have the handle of another library at this address.
    _dlopen_js!(handle);
    return _dlsym_js!(handle, ...others);
  },
  __syscall_bind: () => 0,
  // The postmaster calls it once, when it has its memory contexts and no child yet.
  __syscall_listen() {
    watchTransactions(parts().kernel, parts().sockets);
    return 0;
  },
  __syscall_accept4: (_fd, peerAt, lengthAt) => parts().sockets.accept(peerAt, lengthAt),
});
