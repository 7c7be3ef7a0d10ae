/** What is known about one process of a service. The observers write it; the checks read it. */

import type { Micros } from '../../base/ids.ts';
import type { Crash, SourceSite } from '../../node-runtime/probe/probe.ts';
import type { Work } from '../../node-runtime/probe/work.ts';
import { CodeLog } from './code-log.ts';
import type { Disturbance } from './disturbance.ts';

/** `code` is null if the process was killed. */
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
/** A process that logs a fatal error exits within this time. */
const exitsWithinUs = 2_000_000;
// biome-ignore lint/suspicious/noControlCharactersInRegex: it finds them in order to remove them
const colors = /\u001b\[[0-9;]*m/g;

export abstract class ServiceProcess {
  /** The entry of `machines` that it runs. */
  readonly service: string;
  readonly machine: string;
  readonly incarnation: number;
  readonly startedUs: Micros;
  readonly code = new CodeLog();
  /** The machines that it has tried to connect to. */
  readonly peers = new Set<string>();
  /** Addresses that refused a connection. */
  readonly refused = new Set<string>();
  /** The ports on which it has listened. */
  readonly ports = new Set<number>();
  /** When it last began an HTTP response, by peer. */
  readonly responses = new Map<string, Micros>();
  /** The last message of its output that reads like an error. */
  loggedError: { readonly atUs: Micros; readonly text: string } | null = null;
  rejections?: RejectedSend[];
  /** The time until each of its long timers fires. Only the simulated runtime knows them. */
  timersUs?: () => Micros[];
  /** The time left on a timer too long for the trial to await. Set only if an output is missing. */
  pendingTimerUs?: Micros;
  sigtermUs: Micros | null = null;
  /** Set if its liveness probe caused the SIGTERM: how the probe failed. */
  probeFailure?: string;
  hasPassedProbe?: boolean;
  /** The last call of its own code that Ordeal refused, and whether it had done work before. */
  ownRefusal?: { readonly call: string; readonly hadWorked: boolean };
  end: ProcessEnding | null = null;
  crash: Crash | null = null;
  exitSite: SourceSite | null = null;
  /** The last lines that it printed. */
  output: { readonly atUs: Micros; readonly text: string }[] = [];
  /** The output of a real process, which stories show in place of source lines; otherwise null. */
  log: ServiceProcess['output'] | null = null;
  /** When it last produced, reported, administered or served something; -1 if it never did. */
  workedUs: Micros = -1;
  /** Whether the process has produced, reported a fact, or received data on a listening port. */
  hasEffect = false;
  /** When it was last delivered a record; -1 if it never was. */
  deliveredUs: Micros = -1;

  constructor(service: string, machine: string, incarnation: number, startedUs: Micros) {
    this.service = service;
    this.machine = machine;
    this.incarnation = incarnation;
    this.startedUs = startedUs;
  }

  /** Whether it takes its input from the messaging system. */
  abstract readonly isConsumer: boolean;
  abstract readonly subscriptions: readonly string[];
  /** Whether the process has left all of its consumer groups. */
  abstract readonly hasLeft: boolean;
  /** The session timeout, after which another process gets its input; null if it has no session. */
  abstract readonly sessionMs: number | null;
  /** Called with the bytes that the process sends to the brokers, in a run with call sites. */
  abstract wrote(
    localPort: number,
    bytes: Uint8Array,
    site: SourceSite | null,
    work?: Work | null,
  ): void;

  /**
   * Whether the process was killed. After a kill at a fault point, its code still runs to the end
   * of the current event, and must have no effect.
   */
  get wasKilled(): boolean {
    return this.end?.code === null;
  }

  /** Whether it listens or fetches. `init`, the load and the faults all wait for this. */
  get isReady(): boolean {
    return this.ports.size > 0;
  }

  isRealTime = false;

  get isStartingInRealTime(): boolean {
    return this.isRealTime && this.deliveredUs < 0 && this.workedUs < 0;
  }

  /** It exited with an error although nobody had asked it to stop. */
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
    // Stories have the source line, and stack frames differ between runtimes.
    const lines = output.split('\n').filter((line) => !/^\s+at |^\s*[{}]?$/.test(line));
    const at = lines.findIndex((line) => errorWords.test(line));
    if (at >= 0) {
      // Prisma quotes the source, and gives its reason just before the stack.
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
  /** In order of their starts. */
  readonly all: Process[] = [];
  readonly #byMachine = new Map<string, Map<number, Process>>();

  add(started: Process): void {
    this.all.push(started);
    const known = this.#byMachine.get(started.machine) ?? new Map<number, Process>();
    this.#byMachine.set(started.machine, known.set(started.incarnation, started));
  }

  /** The process of an origin. Undefined if the machine is not a service. */
  of(origin: { machine: string; incarnation: number }): Process | undefined {
    return this.#byMachine.get(origin.machine)?.get(origin.incarnation);
  }

  on(machine: string): Process[] {
    return [...(this.#byMachine.get(machine)?.values() ?? [])];
  }
}
