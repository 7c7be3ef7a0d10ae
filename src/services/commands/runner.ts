/** What a trial needs from the code that runs real processes, which is outside the simulation. */

import type { Strain } from '../../harness/run/verdict.ts';
import type { Program } from '../../host/host.ts';
import type { Address } from '../../host/network.ts';
import type { Machine } from '../../sim/machine.ts';
import type { OwnMachine } from '../context/machines.ts';
import type { RealMachine } from '../declared/command-fields.ts';
import type { FileRecorder } from '../effects/file-writes.ts';
import type { ResponseMask } from '../observed/protocol.ts';
import type { Abilities } from './abilities.ts';
import type { LoopPlace, LoopWatch } from './loops.ts';
import type { Toolchain } from './toolchain.ts';
import type { Wiring } from './wiring.ts';

/** Sees what a process on the virtual clock does to its files. Paths are absolute. */
export interface FileWatcher {
  /** A fault point, which may throw a DiskError. Call its result when the call has taken effect. */
  before(call: string, path: string): (() => void) | undefined;
  /** Undefined for a file that is no output. */
  recorderOf(path: string): FileRecorder | undefined;
  /** Called for each change of any file. */
  onChange(): void;
  onEnd(): void;
}

export interface CommandMachine {
  readonly machine: Machine;
  /** Its entry of `machines`. */
  readonly name: string;
  readonly settings: OwnMachine;
  /** With the addresses of the simulated network. */
  readonly defaultEnv: Readonly<Record<string, string>>;
  /** By name, the text of files that each start finds in `{{scratch}}`, with placeholders. */
  readonly files?: Readonly<Record<string, string>>;
  /** On the virtual clock, it inherits no variable and no folder of the PATH. */
  readonly ignoresShell?: boolean;
  /** On the virtual clock, its connections to its own name cross the simulated network too. */
  readonly showsOwnTraffic?: boolean;
  readonly fileWatcher?: FileWatcher;
  /** Only the virtual clock uses it. */
  readonly loops?: LoopWatch | undefined;
  /** Set if it is to start from snapshots. Each process gets new masks. */
  readonly snapshots?: { newMasks(): ResponseMask[] } | undefined;
  onOutput(line: string, incarnation: number): void;
}

export interface RunningCommand {
  /** Starts the process, and carries its traffic. Signals follow the state of the machine. */
  readonly program: Program;
  /** The loopback address at which this machine reaches a broker. Null if it is isolated. */
  readonly localOf: ((address: Address) => Address | undefined) | null;
  /** On the virtual clock, the working directory that the process sees. */
  readonly cwd?: string;
  /** Makes what it has written so far durable. */
  settle?(): void;
  /** Null while the current process accepts connections. */
  whyNotReady(): string | null;
  /** Null once its `healthCheck` has succeeded, or if it has none. */
  whyUnhealthy?(): string | null;
  /** On the virtual clock, says where the current process is busy. That ends the process. */
  locateLoop?(): LoopPlace | undefined;
}

/** What the calls of a flow's `read` have done with files. */
export interface FilesUsed {
  /** Whether `node:fs` has given it the content of a file or folder that could hold outputs. */
  hasRead: boolean;
  /** Whether it has asked `node:fs` for such a path, and found nothing there. */
  hasMissed: boolean;
}

export interface CommandRunner {
  /** By instance. */
  readonly machines: Readonly<Record<string, RealMachine>>;
  /** The entries of `machines` that set `realNetwork`. */
  readonly shared: ReadonlySet<string>;
  /** By isolated instance that is no set-up program. */
  readonly files: ReadonlyMap<string, { readonly written: string | undefined }>;
  readonly can: Abilities;
  /** Why the seed does not determine the trial so far; null if it does. */
  readonly whyInexact: string | null;
  /** On the virtual clock, it is set by `close`. */
  readonly toolchain?: Toolchain | undefined;
  /** By entry of `machines`, the system calls that the supervisor has refused. */
  readonly refusedCalls?: ReadonlyMap<string, ReadonlySet<string>>;
  /** After `close`, by entry of `machines`: a path that it could not use. */
  readonly deniedPaths: ReadonlyMap<string, DeniedPath>;
  /** After `close`: set if a process could read the processor's real time. */
  readonly hostCounter?: { readonly about: string; readonly message: string } | undefined;
  /** By instance, a file that a power loss has spared, because others share it. */
  readonly sparedFiles?: ReadonlyMap<string, string>;
  /** The instances that began with snapshots, each with the reason if it went on without them. */
  readonly snapshots?: ReadonlyMap<string, string | undefined>;
  /** Whether the first start-up of an instance with snapshots is under way. */
  readonly isAtFirstSnapshot?: boolean;
  /** Throws InvalidInputError if this host cannot run the processes. The first call counts. */
  open(wiring: Wiring): Promise<void>;
  /** In real time, from the first call on, virtual time follows the wall clock. */
  add(machine: CommandMachine): Promise<RunningCommand>;
  /** Runs a function of the scenario that uses real files or sockets. */
  outside<T>(call: () => T | Promise<T>): Promise<T>;
  /** The same for a flow's `read`, which sees the files of the trial. It adds to `used`. */
  read<T>(call: () => T | Promise<T>, used: FilesUsed): Promise<T>;
  /** The virtual time that Ordeal has added to the round trips of those functions so far. */
  readonly outsideOverheadUs?: number;
  /** Stalls before `chaosUs`, when code is loaded, weigh less. */
  strain(chaosUs: number): Strain | null;
  /** Ends all processes and frees their ports and files. Virtual time runs freely again. */
  close(): Promise<void>;
}

/** A command that runs alone, before a trial. Its result is what it leaves in its `{{scratch}}`. */
export interface Job extends Pick<OwnMachine, 'mounts' | 'image'> {
  /** What it does, for the user. */
  readonly description: string;
  readonly command: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** By name, the text of files in its `{{scratch}}` while it runs. */
  readonly files: Readonly<Record<string, string>>;
  readonly seed: number;
  /** If set, the command gets SIGTERM at that time, and may exit with any code. */
  readonly stopsAfterUs?: number;
}

/** A path that the trial has hidden from a process, or made read-only. */
export interface DeniedPath {
  /** It ends with the remedy. */
  readonly message: string;
  /**
   * `certain`: a write failed, or the process printed the path. `shared`: another service has it.
   */
  readonly need: 'certain' | 'shared' | 'possible';
}
