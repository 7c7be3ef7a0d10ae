/** Every change to `pglite.wasm`, with its reason. Each has a test of the same name. */
import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex } from '@noble/hashes/utils.js';
import { assert } from '../../../base/assert.ts';
import { InvalidInputError } from '../../../harness/scenario/input-error.ts';
import {
  address,
  functionIndices,
  moduleHash,
  postmasterPid,
  version,
  waitStatus,
} from './layout.ts';
import { makeSuspendable } from './suspend.ts';
import type { Wasm } from './wasm.ts';
import { constant, decode, join, kinds, loadWord, op, parse, serialize, unsigned } from './wasm.ts';

/** The JavaScript functions that patched code calls, with their Emscripten signatures. */
export const hookTypes = {
  postmaster_child_launch: 'iiiiii',
  waitpid: 'ii',
  kill: 'iii',
  pgl_poll: 'iiii',
  nanosleep: 'iii',
  pgl_recv: 'iiiii',
  pgl_send: 'iiiii',
  sbrk: 'ii',
  mmap: 'iiiiiij',
  RequestCheckpoint: 'vi',
  LWLockQueueSelf: 'vii',
  calloc: 'iii',
  get_database_name: 'ii',
  LockRelationOid: 'ii',
  MarkBufferDirty: 'ii',
};

export type HookName = keyof typeof hookTypes;
export type Hooks<Name extends HookName> = Record<Name, (...values: number[]) => unknown>;

/** Where the patched code reads the function pointer of a hook. */
export const hookAddress = (name: string): number =>
  address.hooks + 4 * Object.keys(hookTypes).indexOf(name);

export const patches: Readonly<Record<string, (module: Patcher) => void>> = {
  /** `fork` always fails in this build, so the compiler removed the child's half. */
  fork(module) {
    module.replace('postmaster_child_launch');
    module.export('InitStandaloneProcess');
  },
  /** It was inlined as a failure, but the postmaster must see its children end. */
  waitpid(module) {
    const status = [op.get, waitStatus.local, ...constant(waitStatus.offset), op.add];
    const failure = [...constant(-1), ...module.call('__syscall_ret')];
    module.edit('__main_argc_argv', 2, failure, [...status, ...module.callHook('waitpid')]);
  },
  /** It was inlined as a constant. A child would panic at exit, and lose its signal handlers. */
  getpid(module) {
    for (const name of ['wrapper_handler', 'proc_exit', 'ProcKill', 'AuxiliaryProcKill'])
      module.edit(name, 1, constant(postmasterPid), loadWord(address.MyProcPid));
  },
  /** Latches and cancel requests signal other processes. */
  signals(module) {
    module.replace('kill');
    module.export('raise');
  },
  /** A wait must suspend its caller, and take virtual time. */
  waits(module) {
    module.replace('pgl_poll', true);
    module.replace('nanosleep', true);
  },
  /** PGlite has one socket. Each backend needs its own. */
  sockets(module) {
    module.replace('pgl_recv');
    module.replace('pgl_send');
  },
  /** Each backend needs its own heap. */
  heaps: (module) => module.replace('sbrk'),
  /** It must lie outside the heap that children copy. */
  sharedMemory: (module) => module.replace('mmap'),
  /** PGlite checkpoints in the caller, which cannot sync files under a postmaster. */
  checkpoints(module) {
    module.replace('RequestCheckpoint', true);
    module.export('WakeupCheckpointer');
    const inlined = [...module.call('CreateCheckPoint'), op.drop];
    module.edit('standard_ProcessUtility', 1, inlined, module.call('RequestCheckpoint'));
  },
  /** The build has no semaphores, so a wait for an LWLock would spin forever. */
  lightweightLocks: (module) => module.replace('LWLockQueueSelf'),
  /** Emscripten would put a library's variables into the heap of the first backend to load it. */
  libraries: (module) => module.interceptExport('calloc'),
  /** Any name can lead to the default database, and a client must see the name that it used. */
  databaseNames: (module) => module.mapArgument('get_database_name'),
  /** A check must read committed rows even while a service has locked their table. */
  unlockedReads: (module) => module.mapArgument('LockRelationOid'),
  /** A check reads only the pages that a transaction has changed. */
  changedPages: (module) => module.mapArgument('MarkBufferDirty'),
};

class Patcher {
  readonly #wasm: Wasm;
  /** For each replaced function, whether it can suspend. */
  readonly suspends = new Map<number, boolean>();

  constructor(wasm: Wasm) {
    this.#wasm = wasm;
  }

  call(name: string): number[] {
    return [op.call, ...unsigned(this.#indexOf(name))];
  }

  /** By default, the hook takes and returns one i32, as `sbrk` does. */
  callHook(name: HookName, type = this.#wasm.functions[this.#indexOf('sbrk')]!.type): number[] {
    return [...loadWord(hookAddress(name)), op.callIndirect, ...unsigned(type), 0];
  }

  replace(name: HookName, suspends = false): void {
    const target = this.#wasm.functions[this.#indexOf(name)]!;
    const values = Array.from(this.#wasm.types[target.type]!.params, (_, at) => [op.get, at]);
    target.body = join([[0], ...values, this.callHook(name, target.type), [op.end]]);
    this.suspends.set(this.#indexOf(name), suspends);
  }

  /** Only callers outside the module reach the hook. The original becomes `original_<name>`. */
  interceptExport(name: HookName): void {
    const { functions } = this.#wasm;
    this.export(`original_${name}`, this.#indexOf(name));
    this.export(name, functions.push({ ...functions[this.#indexOf(name)]! }) - 1);
    this.replace(name);
  }

  /** The function first replaces its first argument by the hook's result. */
  mapArgument(name: HookName): void {
    const target = this.#wasm.functions[this.#indexOf(name)]!;
    const body = target.body!;
    const start = decode(body).instructions[0]!.from;
    const mapping = [op.get, 0, ...this.callHook(name), op.set, 0];
    target.body = join([body.subarray(0, start), mapping, body.subarray(start)]);
  }

  edit(name: string, count: number, from: number[], to: number[]): void {
    const target = this.#wasm.functions[this.#indexOf(name)]!;
    const parts = Buffer.from(target.body!)
      .toString('latin1')
      .split(String.fromCharCode(...from));
    assert(parts.length === count + 1, `the patch of ${name} matches ${count} times`);
    target.body = Buffer.from(parts.join(String.fromCharCode(...to)), 'latin1');
  }

  export(name: string, index = this.#indexOf(name)): void {
    this.#wasm.exports.set(name, { kind: kinds.function, index });
  }

  #indexOf(name: string): number {
    const index = functionIndices[name] ?? this.#wasm.exports.get(name)?.index;
    assert(index !== undefined, `pglite.wasm has the function ${name}`);
    return index;
  }
}

/** Throws InvalidInputError for any other build than the one in `layout.ts`. */
export function patchMain(bytes: Uint8Array): Uint8Array {
  if (bytesToHex(sha256(bytes)) !== moduleHash)
    throw new InvalidInputError(
      `postgres() needs pglite.wasm of @electric-sql/pglite ${version}, but the installed file differs: remove any override of that package, and install again`,
    );
  const wasm = parse(bytes);
  const module = new Patcher(wasm);
  for (const apply of Object.values(patches)) apply(module);
  makeSuspendable(wasm, ({ name }, at) => module.suspends.get(at) ?? name?.startsWith('invoke_'));
  return serialize(wasm);
}

/** For a shared library, such as plpgsql.so. Any of its imports may suspend. */
export function patchLibrary(bytes: Uint8Array): Uint8Array {
  const wasm = parse(bytes);
  makeSuspendable(wasm, ({ body }) => (body ? undefined : true));
  return serialize(wasm);
}
