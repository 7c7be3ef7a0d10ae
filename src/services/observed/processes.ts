/** What is known about one process of a service. The observers write it; the checks read it. */

import type { Micros } from '../../base/ids.ts';
import type { Crash, SourceSite } from '../../node-runtime/probe/probe.ts';
import type { Work } from '../../node-runtime/probe/work.ts';
import { CodeLog } from './code-log.ts';
import type { Disturbance } from './disturbance.ts';

/** How a process ended. `code` is its exit code, or null if it was killed. */
export interface ProcessEnding {
  readonly atUs: Micros;
  readonly code: number | null;
  readonly reason: string;
}

/** A send that a fault has failed before it reached its broker. */
export interface RejectedSend {
  readonly atUs: Micros;
  readonly site: SourceSite | null;
  readonly fault: Disturbance;
  readonly server: string;
  readonly operation: string;
  readonly records: string;
  /** The injected error. Null if the send got no response. */
  readonly error: string | null;
}

const errorWords =
  /error(?!_?code|s?"?: ?(\[\]|null|false|0\b))|exception|fatal|panic|fail|invalid|missing/i;
const mostLines = 5;
const mostLogLines = 50_000;
const mostColumns = 300;
/** A logged error is taken as the reason for an exit only if the exit follows within this time. */
const exitsWithinUs = 2_000_000;
// biome-ignore lint/suspicious/noControlCharactersInRegex: it finds them in order to remove them
const colors = /\u001b\[[0-9;]*m/g;

export abstract class ServiceProcess {
  /** The name of the service that the process runs: its key in the scenario's `machines`. */
  readonly service: string;
  readonly machine: string;
  readonly incarnation: number;
  readonly startedUs: Micros;
  readonly code = new CodeLog();
  /** The machines that it has tried to connect to. */
  readonly peers = new Set<string>();
  /** When it last sent bytes to each server other than a broker. */
  readonly sentUs = new Map<string, Micros>();
  /** When it last changed any file, even a temporary one; -1 if it never did. */
  changedFileUs: Micros = -1;
  /** Addresses that refused a connection. */
  readonly refused = new Set<string>();
  /** The ports on which it has listened. */
  readonly ports = new Set<number>();
  /** When the process last began an HTTP response to each client, keyed by the client's address. */
  readonly responses = new Map<string, Micros>();
  /** The last message of its output that reads like an error. */
  loggedError: { readonly atUs: Micros; readonly text: string } | null = null;
  rejections?: RejectedSend[];
  /**
   * Returns the time until each of the process's long timers fires. Set only for a simulated
   * process, because the timers of a real one are unknown.
   */
  timersUs?: () => Micros[];
  /**
   * The time left on a timer of the process that was too long for the trial to wait for. Set only
   * if an output is missing.
   */
  pendingTimerUs?: Micros;
  sigtermUs: Micros | null = null;
  /** How the liveness probe failed, if that is why the process got SIGTERM. */
  probeFailure?: string;
  hasPassedProbe?: boolean;
  /**
   * The last API call by the service's own code that Ordeal refused to run, and whether the process
   * had done any work before it.
   */
  ownRefusal?: { readonly call: string; readonly hadWorked: boolean };
  end: ProcessEnding | null = null;
  crash: Crash | null = null;
  exitSite: SourceSite | null = null;
  /** The last lines that it printed. */
  output: { readonly atUs: Micros; readonly text: string }[] = [];
  /**
   * The longer log of a real process, which a failure's timeline shows in place of source lines.
   * Null for a simulated process.
   */
  log: ServiceProcess['output'] | null = null;
  /**
   * When the process last produced a record, called `report()`, made an admin request or served a
   * request; -1 if it never did.
   */
  workedUs: Micros = -1;
  /** Whether the process has produced, called `report()`, or received data on a listening port. */
  hasEffect = false;
  /** When it was last delivered a record; -1 if it never was. */
  deliveredUs: Micros = -1;

  constructor(service: string, machine: string, incarnation: number, startedUs: Micros) {
    this.service = service;
    this.machine = machine;
    this.incarnation = incarnation;
    this.startedUs = startedUs;
  }

  /** Whether the process consumes from Kafka. */
  abstract readonly isConsumer: boolean;
  abstract readonly subscriptions: readonly string[];
  /** Whether the process has left all of its consumer groups. */
  abstract readonly hasLeft: boolean;
  /**
   * The consumer's session timeout, after which another process takes over its input. Null if the
   * process has no session.
   */
  abstract readonly sessionMs: number | null;
  /**
   * Called with the bytes that the process sends to the brokers, if the trial records source lines.
   */
  abstract wrote(
    localPort: number,
    bytes: Uint8Array,
    site: SourceSite | null,
    work?: Work | null,
  ): void;

  /**
   * Whether the process was killed. If a fault kills it in the middle of a call, its code still
   * runs to the end of the current simulation event, and must have no effect.
   */
  get wasKilled(): boolean {
    return this.end?.code === null;
  }

  /**
   * Whether the process has started up: it listens on a port or fetches from Kafka. `ordeal init`,
   * the load and the faults all wait for this.
   */
  get isReady(): boolean {
    return this.ports.size > 0;
  }

  isRealTime = false;

  get isStartingInRealTime(): boolean {
    return this.isRealTime && this.deliveredUs < 0 && this.workedUs < 0;
  }

  /** Whether the process exited with an error without having been sent SIGTERM. */
  get hasFailed(): boolean {
    return this.sigtermUs === null && (this.end?.code ?? 0) !== 0;
  }

  /** Why it exited, in a few words. */
  get error(): string {
    if (this.crash !== null)
      return `${this.crash.name}: ${this.crash.message}`.replace(/\s*\n\s*/g, ' ');
    const { end, loggedError } = this;
    const isLastWord = loggedError !== null && (end?.atUs ?? 0) - loggedError.atUs < exitsWithinUs;
    return `exit code ${end?.code}${isLastWord ? `, after it logged: ${loggedError.text}` : ''}`;
  }

  printed(output: string, atUs: Micros): void {
    // Drop stack frames: they differ between runtimes, and failure reports show the source line.
    const lines = output.split('\n').filter((line) => !/^\s+at |^\s*[{}]?$/.test(line));
    const at = lines.findIndex((line) => errorWords.test(line));
    if (at >= 0) {
      // Prisma's errors quote source code first, and give the reason just before the stack trace.
      // So for a long message, keep its first error line and its last line.
      const [message, stack] = output.split('\n    at ', 2);
      const reason = message!.trimEnd().split('\n').at(-1)!;
      const isLong = stack !== undefined && lines.indexOf(reason) >= at + 3;
      const text = (isLong ? [lines[at], reason] : lines.slice(at, at + 3))
        .join(' ')
        .replace(colors, '')
        .replace(/\s+/g, ' ');
      this.loggedError = { atUs, text: text.trim().slice(0, 2 * mostColumns) };
    }
    for (const line of lines.slice(-mostLines))
      this.output.push({ atUs, text: line.slice(0, mostColumns) });
    this.output = this.output.slice(-mostLines);
    if (this.log === null) return;
    for (const line of lines)
      this.log.push({ atUs, text: line.replace(colors, '').slice(0, mostColumns) });
    if (this.log.length > mostLogLines) this.log.splice(0, mostLogLines / 2);
  }
}

export class ServiceProcesses<Process extends ServiceProcess = ServiceProcess> {
  /** All processes of all services, in the order in which they started. */
  readonly all: Process[] = [];
  readonly #byMachine = new Map<string, Map<number, Process>>();

  add(started: Process): void {
    this.all.push(started);
    const known = this.#byMachine.get(started.machine) ?? new Map<number, Process>();
    this.#byMachine.set(started.machine, known.set(started.incarnation, started));
  }

  /** Returns the process with this machine and incarnation. Undefined if it is not a service. */
  of(origin: { machine: string; incarnation: number }): Process | undefined {
    return this.#byMachine.get(origin.machine)?.get(origin.incarnation);
  }

  on(machine: string): Process[] {
    return [...(this.#byMachine.get(machine)?.values() ?? [])];
  }
}
