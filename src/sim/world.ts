import { AssertionError, assert } from '../base/assert.ts';
import type { Micros } from '../base/ids.ts';
import type { RiskCounter } from '../base/mark.ts';
import type { Timer } from '../host/timers.ts';
import { type EventKind, Kernel, type KernelEvent } from './kernel.ts';
import { Machine, type MachineOptions } from './machine.ts';
import { type NetworkOptions, SimNetwork } from './network.ts';
import { type PointSetting, WorldPoints } from './points.ts';
import { SimRandom } from './random.ts';
import { Splitter } from './splitter.ts';
import { DigestRecording, type TraceSink } from './trace.ts';

/**
 * A deterministic world of machines, a network and virtual time. The same seed and the same
 * external calls give the same events and digest. A run ends early if simulated code throws;
 * `failure` then holds the error.
 */
export interface WorldOptions {
  readonly seed: string;
  /** The wall time of virtual time 0, in milliseconds since 1970. Default: 1 January 2026. */
  readonly startMs?: number;
  /** Order of simultaneous events: as scheduled, or random by the seed. */
  readonly tieBreak?: 'fifo' | 'random';
  readonly trace?: TraceSink | null;
  readonly network?: NetworkOptions;
  /** Whether the network splits and joins what is written. */
  readonly splitWrites?: boolean;
  /** Active delay points. Default: none. */
  readonly points?: readonly PointSetting[];
}

export class World {
  readonly seed: string;
  /** The world's random streams. Processes get theirs from their host. */
  readonly random: SimRandom;
  readonly network: SimNetwork;
  readonly points: WorldPoints;
  /** The `tap` of the hosts of machines that are added from now on. */
  tap: object | undefined;
  /** If set, it runs the events in place of the kernel, in step with the wall clock. */
  pacer: Pick<Kernel, 'run'> | null = null;
  readonly #kernel: Kernel;
  readonly #machines = new Map<string, Machine>();
  #processes = 0;

  constructor(options: WorldOptions) {
    const { seed, tieBreak, trace, network, splitWrites } = options;
    this.seed = seed;
    this.random = new SimRandom(seed, '');
    this.points = new WorldPoints(options.points ?? [], this.random);
    this.#kernel = new Kernel(tieBreak === 'random' ? this.random.stream('ties') : null);
    this.#kernel.trace = trace ?? null;
    this.#kernel.digest.foldString(seed);
    if (options.startMs !== undefined) this.#kernel.startMs = options.startMs;
    const splitter = splitWrites === true ? new Splitter(this.random.stream('splits')) : null;
    this.network = new SimNetwork(this.#kernel, this.random, network ?? {}, splitter);
  }

  /** Sends the marks and exercised properties of this world's events to `counter`. */
  countRisksIn(counter: RiskCounter): void {
    this.#kernel.risks = counter;
  }

  /** Virtual time; it begins at 0. */
  get now(): Micros {
    return this.#kernel.now;
  }

  /** Events run so far. */
  get events(): number {
    return this.#kernel.events;
  }

  get failure(): Error | null {
    return this.#kernel.failure;
  }

  /** The machine whose process caused the failure; null if none did. */
  get failedOn(): string | null {
    return this.#kernel.failedOn;
  }

  /** A hash of everything that has happened, as 16 hexadecimal characters. */
  get digest(): string {
    return this.#kernel.digest.toString();
  }

  /** Called after each event and its microtasks. An exception from it fails the run. */
  get onEvent(): (() => void) | null {
    return this.#kernel.onEvent;
  }

  set onEvent(hook: (() => void) | null) {
    this.#kernel.onEvent = hook;
  }

  get machines(): Machine[] {
    return [...this.#machines.values()];
  }

  addMachine(name: string, options: MachineOptions = {}): Machine {
    assert(!this.#machines.has(name), `machine names are unique: ${name}`);
    const { random, network, points, seed, tap } = this;
    const nextProcessId = (): number => ++this.#processes;
    const surroundings = {
      kernel: this.#kernel,
      network,
      seed,
      random,
      points,
      tap,
      nextProcessId,
    };
    const machine = new Machine(surroundings, name, options);
    this.#machines.set(name, machine);
    return machine;
  }

  machine(name: string): Machine {
    const machine = this.#machines.get(name);
    if (machine === undefined) throw new AssertionError(`there is a machine ${name}`);
    return machine;
  }

  /** Schedules an event that belongs to no machine, such as a fault. */
  schedule(delayUs: Micros, label: string, callback: () => void): Timer {
    const time = this.now + Math.max(0, Math.ceil(delayUs));
    this.#kernel.digest.foldString(label);
    return this.#kernel.at(time, worldKind, 0, label, callback);
  }

  /** Runs all events up to and including `time`, then sets the clock to it. Stops at a failure. */
  runUntil(time: Micros): Promise<void> {
    return (this.pacer ?? this.#kernel).run(time);
  }

  /**
   * Calls `run`, whose stops before `untilUs` only look at the world. A real process runs ahead up
   * to the next stop, so without this each look would change its timing.
   */
  async withPauses<Result>(untilUs: Micros, run: () => Promise<Result>): Promise<Result> {
    this.#kernel.goesOnUntilUs = untilUs;
    try {
      return await run();
    } finally {
      this.#kernel.goesOnUntilUs = 0;
    }
  }

  /** Runs events while `condition` holds (checked after each), at most until `limit`. */
  async runWhile(condition: () => boolean, limit: Micros): Promise<void> {
    if (condition()) await (this.pacer ?? this.#kernel).run(limit, condition);
  }

  /** Adds a note to the digest and the trace. `about` adds details to the trace only. */
  note(label: string, detail: string, about?: () => object): void {
    const { digest, trace } = this.#kernel;
    digest.foldString(label);
    digest.foldString(detail);
    if (trace === null) return;
    if (about === undefined) this.#kernel.tell('', { is: 'note', label, detail });
    else this.#kernel.tell('', { is: 'told', about: about() });
  }

  /** Adds an integer to the digest without tracing it. */
  foldNumber(value: number): void {
    this.#kernel.digest.foldNumber(value);
  }

  /** Adds a record to the trace without changing the digest. Costs nothing without a trace. */
  tell(machine: string, about: () => object): void {
    if (this.#kernel.trace !== null) this.#kernel.tell(machine, { is: 'told', about: about() });
  }

  /** Stops the run with this failure, as an exception of simulated code does. */
  fail(error: Error): void {
    this.#kernel.fail(error);
  }

  /** Ends the run for a reason that no process caused. */
  end(reason: Error): void {
    this.#kernel.fail(reason, null);
  }

  /** Starts recording the digest after each event, to compare two runs. */
  recordDigests(mostEvents?: number): DigestRecording {
    this.#kernel.recording ??= new DigestRecording(mostEvents);
    return this.#kernel.recording;
  }
}

const worldKind: EventKind = {
  id: 0,
  run: (event: KernelEvent) => (event.payload as () => void)(),
  describe: (event) => ({ machine: '', what: event.subject as string }),
};
