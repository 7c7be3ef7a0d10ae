/** What the postmaster and its children need from an operating system. */
import { getOrCreate } from '../../../base/collections.ts';
import { msToMicros, secondsToMicros } from '../../../base/time.ts';
import { type CFunction, Exit, type Kernel, signal, type Wait } from './kernel.ts';
import { address, checkpointer } from './layout.ts';
import type { Hooks } from './patches.ts';
import type { Sockets } from './sockets.ts';

const errno = { interrupted: 27, noSuchProcess: 71 };
const checkpointFlag = { wait: 0x20, requested: 0x40 };
const anonymousMapping = 32;

export function exit(code: number): never {
  throw new Exit(code << 8);
}

function fail({ memory }: Kernel, code: number): number {
  memory.setWord(address.errno, code);
  return -1;
}

export function processCalls(
  kernel: Kernel,
  sockets: Sockets,
): Hooks<'postmaster_child_launch' | 'waitpid' | 'kill'> {
  const { c, memory, runtime } = kernel;
  const { FS } = runtime;
  const table = c.__indirect_function_table as unknown as { get(at: number): CFunction };
  const crashExit = runtime.addFunction(() => exit(2), 'vii');
  const becomeChild = (type: number, slot: number, socketAt: number): void => {
    memory.bytes[address.IsUnderPostmaster] = 1;
    memory.setWord(address.MyProcPid, kernel.current.pid);
    for (const at of address.exitCallbackCounts) memory.setWord(at, 0);
    c.InitStandaloneProcess!(0);
    c.pqsignal_be!(signal.QUIT, crashExit);
    memory.bytes[address.BlockSig]! &= ~(1 << (signal.QUIT - 1));
    memory.setWord(kernel.addressOf('MyBackendType'), type);
    memory.setWord(
      kernel.addressOf('CurrentMemoryContext'),
      memory.word(kernel.addressOf('TopMemoryContext')),
    );
    memory.setWord(address.MyPMChildSlot, slot);
    memory.setWord(address.MyClientSocket, socketAt);
    memory.bytes[address.sendReadyForQuery] = 1;
  };
  return {
    postmaster_child_launch(type, slot, data, length, socketAt) {
      const streams = FS.streams.slice(0, 3);
      for (const at of [address.postmasterAliveFd, socketAt].filter(Boolean)) {
        const stream = Object.assign(new FS.FSStream(), FS.streams[memory.word(at)]);
        stream.stream_ops.dup?.(stream);
        streams[stream.fd] = stream;
      }
      const main = table.get(memory.word(address.childProcessKinds + 12 * type + 4));
      const child = kernel.fork(streams, () => {
        if (!kernel.isResuming) becomeChild(type, slot, socketAt);
        main(data, length);
      });
      if (socketAt !== 0) sockets.assign(child);
      return child.pid;
    },
    waitpid(statusAt) {
      const { pid = 0, status = 0 } = kernel.zombies.shift() ?? {};
      memory.setWord(statusAt, status);
      return pid;
    },
    kill(pid, number) {
      const target = kernel.processes.get(Math.abs(pid));
      if (target === undefined) return fail(kernel, errno.noSuchProcess);
      if (number === 0) return 0;
      if (target === kernel.current) return c.raise!(number);
      target.signals.add(number);
      return 0;
    },
  };
}

/** Each of these is entered twice for one wait: to suspend, and to resume. */
export function blockingCalls(
  kernel: Kernel,
): Hooks<'pgl_poll' | 'nanosleep' | 'RequestCheckpoint'> {
  const { c, memory } = kernel;
  const requestCheckpoint = (flags: number): Wait => {
    const base = memory.word(address.CheckpointerShmem);
    const started = memory.word(base + checkpointer.started);
    const flagsAt = base + checkpointer.flags;
    memory.setWord(flagsAt, memory.word(flagsAt) | flags | checkpointFlag.requested);
    c.WakeupCheckpointer!();
    const isOver = (): boolean =>
      !(flags & checkpointFlag.wait) || memory.word(base + checkpointer.done) > started;
    return { on: 'other', untilUs: Infinity, isOver };
  };
  return {
    pgl_poll(fds, count, ms) {
      const polls: (() => number)[] = [];
      let on: Wait['on'] = 'other';
      for (let at = fds; at < fds + 8 * count; at += 8) {
        const stream = kernel.current.streams[memory.word(at)]!;
        const events = memory.bytes[at + 4]!;
        polls.push(() => stream.stream_ops.poll(stream) & events);
        if (stream.isClient) on = 'client';
      }
      const untilUs = ms < 0 ? Infinity : kernel.nowUs() + msToMicros(ms);
      const isOver = (): boolean => polls.some((poll) => poll());
      if (!kernel.isResuming && kernel.suspend({ on, untilUs, isOver })) return 0;
      const wasInterrupted = kernel.resume();
      const events = polls.map((poll) => poll());
      for (const [at, found] of events.entries()) memory.bytes.set([found, 0], fds + 8 * at + 6);
      return (
        events.filter(Boolean).length || (wasInterrupted ? fail(kernel, errno.interrupted) : 0)
      );
    },
    nanosleep(time) {
      const us = secondsToMicros(memory.word(time)) + Math.ceil(memory.word(time + 8) / 1000);
      if (!kernel.isResuming && kernel.suspend({ on: 'other', untilUs: kernel.nowUs() + us }))
        return 0;
      return kernel.resume() ? fail(kernel, errno.interrupted) : 0;
    },
    RequestCheckpoint(flags) {
      const wait = kernel.isResuming ? kernel.current.wait! : requestCheckpoint(flags);
      do kernel.resume();
      while (!wait.isOver!() && !kernel.suspend(wait));
    },
  };
}

export function memoryCalls(kernel: Kernel): Hooks<'sbrk' | 'mmap'> {
  const { memory, runtime } = kernel;
  const mappings = new Map<object, number>();
  return {
    sbrk: (size) => kernel.sbrk(size),
    /** All mappings are shared. A file has one address in all processes. */
    mmap(_at, length, _protection, flags, fd) {
      if (flags & anonymousMapping) return memory.reserve(length);
      const { node } = runtime.FS.streams[fd]!;
      return getOrCreate(mappings, node, () => {
        const start = memory.reserve(length);
        memory.bytes.set(node.contents.subarray(0, length), start);
        return start;
      });
    },
  };
}
