/**
 * Processes, signals and waits inside one WebAssembly instance. A process runs until it waits.
 *
 * Its static variables, C stack and inherited heap have the same addresses as the postmaster's,
 * and are swapped at a switch. What it allocates later has addresses of its own. Shared memory is
 * never copied.
 */
import { assert } from '../../../base/assert.ts';
import type { Micros } from '../../../base/ids.ts';
import { EngineLimit } from './errors.ts';
import type { FileSystem, Stream } from './files.ts';
import { address, postmasterPid } from './layout.ts';
import { type Area, type Extent, type Memory, PrivateCopy } from './memory.ts';

export const signal = { INT: 2, QUIT: 3, ABRT: 6, KILL: 9, ALRM: 14, TERM: 15, CHLD: 17 };

export type CFunction = (...values: number[]) => number;

/** Emscripten's `Module`. */
export interface Runtime {
  readonly FS: FileSystem;
  readonly ENV: Record<string, string>;
  addFunction(callback: (...values: number[]) => unknown, signature: string): number;
  UTF8ToString(address: number): string;
  stringToNewUTF8(text: string): number;
}

/** Ends the current process. `status` is as for waitpid. */
export class Exit {
  readonly status: number;

  constructor(status: number) {
    this.status = status;
  }
}

export interface Wait {
  /** `work` stands for the time that a statement takes. Only SIGTERM interrupts it. */
  readonly on: 'client' | 'work' | 'other';
  readonly untilUs: Micros;
  /** It is called while the memory of another process is in place. */
  isOver?(): boolean;
}

export interface Process {
  readonly pid: number;
  /** Called each time that the process runs. */
  readonly main: () => void;
  readonly streams: (Stream | null)[];
  readonly signals: Set<number>;
  readonly copies: Map<Area, PrivateCopy>;
  /** The last one is the end of its heap. */
  readonly extents: Extent[];
  /** Null until it has run. */
  wait: Wait | null;
  alarmUs: Micros;
  stackPointer: number;
}

export class Kernel {
  readonly memory: Memory;
  readonly runtime: Runtime;
  /** The exports of the module. */
  readonly c: Readonly<Record<string, CFunction>>;
  readonly nowUs: () => Micros;
  readonly processes = new Map<number, Process>();
  /** Ended processes that the postmaster has not yet waited for. */
  readonly zombies: { readonly pid: number; readonly status: number }[] = [];
  /** The one that runs, or ran last. Undefined before the postmaster has started. */
  current!: Process;
  readonly #statics: Area = { owner: null };
  /** Saved frames, the C stack and the inherited heap are adjacent. */
  readonly #stack: Area = { owner: null };
  #nextPid = postmasterPid;

  constructor(memory: Memory, runtime: Runtime, c: Kernel['c'], nowUs: () => Micros) {
    this.memory = memory;
    this.runtime = runtime;
    this.c = c;
    this.nowUs = nowUs;
    memory.low.end = memory.word(c.emscripten_get_sbrk_ptr!());
  }

  /** Whether the call stack is being rebuilt. A blocking call must then return `resume()`. */
  get isResuming(): boolean {
    return this.memory.word(address.switching) === 1;
  }

  /** When the next wait ends by itself. */
  get nextTimerUs(): Micros {
    let next = Infinity;
    for (const one of this.processes.values()) next = Math.min(next, dueUs(one));
    return next;
  }

  addressOf(variable: string): number {
    return (this.c[variable] as unknown as { value: number }).value;
  }

  /** Makes a process from the memory that is in place. The first one is the postmaster. */
  fork(streams: Process['streams'], main: () => void): Process {
    const { memory } = this;
    const stackPointer = this.c.emscripten_stack_get_current!();
    const copy = (area: Area, from: number, to: number): [Area, PrivateCopy] => [
      area,
      new PrivateCopy(memory, area, from, memory.bytes.subarray(from, to)),
    ];
    const child: Process = {
      pid: this.#nextPid++,
      main,
      streams,
      signals: new Set(),
      copies: new Map([
        copy(this.#statics, address.dataStart, address.dataEnd),
        copy(this.#stack, stackPointer, memory.low.end),
      ]),
      extents: [],
      wait: null,
      alarmUs: Infinity,
      stackPointer,
    };
    this.processes.set(child.pid, child);
    return child;
  }

  isReady(one: Process): boolean {
    const { wait, signals } = one;
    if (wait === null || dueUs(one) <= this.nowUs()) return true;
    if (wait.on === 'work') return signals.has(signal.TERM);
    return signals.size > 0 || wait.isOver?.() === true;
  }

  /** Runs a process until it waits or ends. Throws EngineLimit. */
  run(one: Process): void {
    const { memory } = this;
    const stack = one.copies.get(this.#stack)!;
    for (const copy of one.copies.values()) copy.putInPlace();
    this.current = one;
    this.runtime.FS.streams = one.streams;
    this.c._emscripten_stack_restore!(one.stackPointer);
    memory.setWord(address.frames, stack.from);
    memory.setWord(address.switching, one.wait ? 1 : 0);
    try {
      if (one.signals.has(signal.KILL)) throw new Exit(signal.KILL);
      one.main();
      stack.from = memory.word(address.frames);
      if (one.pid === postmasterPid) stack.to = memory.low.end;
    } catch (error) {
      if (!(error instanceof Exit)) throw asLimit(error);
      this.#end(one, error.status);
    }
    memory.setWord(address.switching, 0);
  }

  /** Suspends the caller, which must return at once. False if the wait is already over. */
  suspend(wait: Wait): boolean {
    const { current, memory } = this;
    current.wait = wait;
    if (this.isReady(current)) return false;
    current.stackPointer = this.c.emscripten_stack_get_current!();
    memory.setWord(address.frames, current.stackPointer);
    memory.setWord(address.switching, 1);
    return true;
  }

  /** Ends a wait and delivers signals. Returns whether there were any. */
  resume(): boolean {
    const { current } = this;
    this.memory.setWord(address.switching, 0);
    if (current.alarmUs <= this.nowUs()) {
      current.alarmUs = Infinity;
      current.signals.add(signal.ALRM);
    }
    const signals = [...current.signals];
    current.signals.clear();
    for (const number of signals) this.c.raise!(number);
    assert(!this.isResuming, 'a signal handler does not wait');
    return signals.length > 0;
  }

  sbrk(size: number): number {
    const { pid = postmasterPid, extents = [] } = this.current ?? {};
    let heap = pid === postmasterPid ? this.memory.low : extents.at(-1);
    if (heap === undefined || heap.end + size > heap.limit) {
      if (pid === postmasterPid) throw new EngineLimit('ORDEAL_POSTGRES_MEMORY');
      // After a gap, malloc asks again for up to its old free space, which must be adjacent.
      const spare = extents.reduce((sum, one) => sum + one.end - one.start, 4 << 20);
      heap = this.memory.allocate(size + spare);
      extents.push(heap);
    }
    const start = heap.end;
    heap.end += (size + 7) & ~7;
    return start;
  }

  #end({ pid, streams, extents, copies }: Process, status: number): void {
    for (const stream of streams.slice(3)) if (stream) this.runtime.FS.close(stream);
    for (const extent of extents) this.memory.free(extent);
    for (const area of copies.keys()) area.owner = null;
    copies.clear();
    this.processes.delete(pid);
    this.zombies.push({ pid, status });
    this.processes.get(postmasterPid)?.signals.add(signal.CHLD);
  }
}

const dueUs = ({ wait, alarmUs }: Process): Micros =>
  wait?.on === 'work' ? wait.untilUs : Math.min(wait?.untilUs ?? 0, alarmUs);

function asLimit(error: unknown): unknown {
  const { name, message = '' } = error as Partial<Error>;
  if (/call stack/i.test(message)) return new EngineLimit('ORDEAL_POSTGRES_STACK', error);
  // Emscripten's minified stub for an import that the main module does not export.
  if (/^\w is not a function/.test(message))
    return new EngineLimit('ORDEAL_POSTGRES_SYMBOL', error);
  return name === 'RuntimeError' ? new EngineLimit('ORDEAL_POSTGRES_TRAP', error) : error;
}
