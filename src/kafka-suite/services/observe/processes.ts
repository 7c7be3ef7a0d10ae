/** What is known about one process of a service. The observers write it; the checks read it. */
import type { Micros, Offset } from '../../../base/ids.ts';
import type { Crash } from '../../../node-runtime/probe/probe.ts';
import type { SourceSite } from '../../history/observed.ts';
import { CodeLog } from './code-log.ts';

export interface Membership {
  readonly joinedUs: Micros;
  /** The current subscription. */
  readonly topics: Set<string>;
  /** Also those of earlier subscriptions. */
  readonly everTopics: Set<string>;
  assigned: readonly string[];
  sessionTimeoutMs: number;
  /** A JoinGroup request waits for its response. */
  isJoining: boolean;
  /** Null while it has not left the group, or has joined again. */
  leftUs: Micros | null;
}

/** `code` is null if the process was killed. */
export interface ProcessEnding {
  readonly atUs: Micros;
  readonly code: number | null;
  readonly reason: string;
}

export interface Position {
  readonly offset: Offset;
  readonly atUs: Micros;
}

const mostLines = 5;
const mostColumns = 300;
/** A process that logs a fatal error exits within this time. */
const exitsWithinUs = 2_000_000;
// biome-ignore lint/suspicious/noControlCharactersInRegex: it finds them in order to remove them
const colors = /\u001b\[[0-9;]*m/g;

export class ServiceProcess {
  /** The entry of `machines` that it runs. */
  readonly service: string;
  readonly machine: string;
  readonly incarnation: number;
  readonly startedUs: Micros;
  readonly code = new CodeLog();
  readonly groups = new Map<string, Membership>();
  /** The last fetch offset, by partition and then by connection. */
  readonly positions = new Map<string, Map<string, Position>>();
  /** The numbers of the partitions that any group has ever assigned to it. */
  readonly assignedNumbers = new Set<number>();
  /** Topics of which it fetched a partition whose number it had never been assigned. */
  readonly fetchedUnassigned = new Set<string>();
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
  sigtermUs: Micros | null = null;
  end: ProcessEnding | null = null;
  crash: Crash | null = null;
  exitSite: SourceSite | null = null;
  /** The last lines that it printed. */
  output: { readonly atUs: Micros; readonly text: string }[] = [];
  /** When it last produced, reported, administered or served something; -1 if it never did. */
  workedUs: Micros = -1;
  /** It has produced, reported, or been sent something on a port of its own. */
  hasEffect = false;
  /** When it was last delivered a record; -1 if it never was. */
  deliveredUs: Micros = -1;

  constructor(service: string, machine: string, incarnation: number, startedUs: Micros) {
    this.service = service;
    this.machine = machine;
    this.incarnation = incarnation;
    this.startedUs = startedUs;
  }

  get isConsumer(): boolean {
    return this.groups.size > 0 || this.positions.size > 0;
  }

  /**
   * After a kill at a fault point, its code runs to the end of the event, and must have no effect.
   */
  get wasKilled(): boolean {
    return this.end?.code === null;
  }

  get isJoining(): boolean {
    return [...this.groups.values()].some(({ isJoining }) => isJoining);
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
    const at = lines.findIndex((line) =>
      /error(?!_?code)|exception|fatal|fail|invalid|missing/i.test(line),
    );
    if (at >= 0) {
      const text = lines
        .slice(at, at + 3)
        .join(' ')
        .replace(colors, '')
        .replace(/\s+/g, ' ');
      this.loggedError = { atUs, text: text.trim().slice(0, 2 * mostColumns) };
    }
    for (const line of lines.slice(-mostLines))
      this.output.push({ atUs, text: line.slice(0, mostColumns) });
    this.output = this.output.slice(-mostLines);
  }

  /** The latest of its fetch offsets for a partition. */
  positionOf(partition: string): Position | null {
    const all = [...(this.positions.get(partition)?.values() ?? [])];
    return all.toSorted((a, b) => a.atUs - b.atUs).at(-1) ?? null;
  }
}

export class ServiceProcesses {
  /** In order of their starts. */
  readonly all: ServiceProcess[] = [];
  readonly #byMachine = new Map<string, Map<number, ServiceProcess>>();

  add(started: ServiceProcess): void {
    this.all.push(started);
    const known = this.#byMachine.get(started.machine) ?? new Map<number, ServiceProcess>();
    this.#byMachine.set(started.machine, known.set(started.incarnation, started));
  }

  /** Undefined for a machine that is no service. */
  of(origin: { machine: string; incarnation: number }): ServiceProcess | undefined {
    return this.#byMachine.get(origin.machine)?.get(origin.incarnation);
  }

  on(machine: string): ServiceProcess[] {
    return [...(this.#byMachine.get(machine)?.values() ?? [])];
  }
}
