/**
 * What a replay can learn about the user's code: which line wrote to a socket, threw, or waits.
 * User code is every file outside `node_modules`. A probe observes one program; it never changes
 * the digest, and it reports the same sites on Node, Deno and Bun.
 */

import type { Handlings } from './handlings.ts';
import type { Work } from './work.ts';

/** A position in the original source, after source maps. Lines and columns start at 1. */
export interface SourceSite {
  /** Absolute path. */
  readonly file: string;
  readonly line: number;
  readonly column: number;
  /** That source line, trimmed, at most 200 characters. */
  readonly text: string;
  /** The call in another file of the user that led directly to this function. */
  readonly caller?: SourceSite;
}

export interface ProbedConnection {
  /** Unique within one process. */
  readonly id: number;
  /** The name of the peer's machine. */
  readonly remoteHost: string;
  readonly remotePort: number;
  /** The port by which the peer knows the connection; 0 if the host does not tell it. */
  readonly localPort: number;
}

/** Something that keeps a process from exiting, with the user's call that led to it. */
export interface LiveHandle {
  /** `operation` is a pending file, DNS or crypto call. */
  readonly kind: 'timer' | 'immediate' | 'socket' | 'server' | 'operation';
  readonly site: SourceSite | null;
}

export interface ProbedProcess {
  /** Oldest first; empty after the process has exited. */
  keptAliveBy(): LiveHandle[];
  /** What it has done for each of its inputs. */
  readonly handlings?: Handlings;
}

export interface ProcessClock {
  /** In microseconds. */
  now(): number;
  /** After a kill, code can run to the end of its event. */
  hasEnded(): boolean;
}

/** Every method is optional. Sites are interned: a line with its callers is one object. */
export interface CodeProbe {
  /** A process starts. Later calls belong to it, until `started` is called again. */
  started?(process: ProbedProcess): void;
  /** The clock for the handlings of the process that starts. */
  clock?(): ProcessClock;
  /** Bytes given to `socket.write()`, in order, with the user's call that led to them. */
  wrote?(
    connection: ProbedConnection,
    bytes: Uint8Array,
    site: SourceSite | null,
    work?: Work | null,
  ): void;
  /** User code is about to call or construct something; its arguments are evaluated. */
  called?(site: SourceSite, work?: Work | null): void;
  /** An exception left a user function. Once per error object, with the innermost user line. */
  threw?(error: { name: string; message: string }, site: SourceSite): void;
  /** User code begins an `await`. The returned function is called when it resumes or rejects. */
  awaits?(site: SourceSite): () => void;
  /** A signal is delivered. `handlers` are the user's calls that registered its listeners. */
  onSignal?(signal: string, listeners: { handlers: SourceSite[] }): void;
}

/** The uncaught exception or unhandled rejection that ended a process. */
export interface Crash {
  readonly name: string;
  /** The engine words its own errors, so this text can differ between runtimes. */
  readonly message: string;
  /** The innermost user frame of the error's stack. `CodeProbe.threw` needs no stack. */
  readonly site: SourceSite | null;
}

/** A call that the simulated machine does not provide. */
export interface Refusal {
  readonly call: string;
  readonly message: string;
  /** The nearest line of user code on the stack. */
  readonly site?: SourceSite;
  /** Whether user code made the call itself, and not through a package. */
  readonly isOwn?: boolean;
}

/** Options of `nodeProgram` that report on the user's code. */
export interface CodeObservers {
  /** Instruments user code. Without it, nothing is instrumented. */
  readonly probe?: CodeProbe;
  /** Receives the coverage counts of user code. Needs no probe. */
  readonly counts?: Record<string, number> | undefined;
  /** Called just before the process exits because of an error. Needs no probe. */
  readonly onCrash?: (crash: Crash) => void;
  /**
   * Gets the process's `globalThis` and built-in modules before any of its code runs. It must define
   * the global `__compared` (source/comparisons.ts). It cannot be combined with a probe or counts.
   */
  readonly onStart?:
    | ((global: Record<string, unknown>, builtin: (name: string) => unknown) => void)
    | undefined;
  /** Called when an HTTP server has begun to listen. Needs no probe. */
  readonly onListen?: (port: number, server: object) => void;
  /** Gets a function that lists the microseconds until each long timer fires. Needs no probe. */
  readonly onTimers?: (pendingUs: () => number[]) => void;
  /**
   * Called for each event without a delay, such as an immediate. The time since the last call is
   * `busyUs` if those events have followed each other, and otherwise `idleUs`. Needs no probe.
   */
  readonly onPolling?: (busyUs: number, idleUs: number) => void;
  /** Called before the process is ended because it blocks its event loop. Needs no probe. */
  readonly onBusyLoop?: (site: SourceSite | null) => void;
  /** Called with the salt and the result of each PBKDF2 derivation. Needs no probe. */
  readonly onKeyDerived?: (salt: Uint8Array, key: Uint8Array) => void;
  /** Called for each refused call, even if the program catches the error. Needs no probe. */
  readonly onRefusal?: (refusal: Refusal) => void;
  /** Called once per process for each replacement or other stand-in that it uses. */
  readonly onStandIn?: (name: string, message: string) => void;
  /** Called when the program calls `process.exit`. Needs no probe. */
  readonly onExitCall?: (code: number, site: SourceSite | null) => void;
}
