/**
 * All access of a trial to its real server. Each step is recorded, so that a replay needs no
 * server. A replay's request can differ from the recorded one, for example after a fix. The server
 * is then started, executes the earlier steps and handles the rest.
 */

import { fnv1a } from '../../base/fnv.ts';
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import type { DependencyTrial } from './dependency.ts';
import { type RealServer, ServerError, type ServerProgram } from './real-server.ts';

/** For each step, a hash of its request and its result as JSON. */
export type Responses = readonly (readonly [request: number, result: string])[];

/** The `detail` of the warning that a second run got another response. */
export const differingResponse = 'response';

const mostCharacters = 64 << 20;

export class Recording<Driver> {
  readonly #trial: DependencyTrial;
  readonly #program: ServerProgram;
  readonly #driverOf: (server: RealServer) => Driver;
  #steps: Responses[number][] | null = [];
  #characters = 0;
  /** The steps of the earlier run that have not been replayed yet, in reverse order. */
  #recorded: Responses[number][];
  /** The hashes of all requests of the earlier run. */
  readonly #known: ReadonlySet<number>;
  #compares: boolean;
  readonly #skipped: ((driver: Driver) => unknown)[] = [];
  #live: { readonly server: RealServer; readonly driver: Driver } | null = null;

  constructor(
    trial: DependencyTrial,
    program: ServerProgram,
    driverOf: (server: RealServer) => Driver,
  ) {
    const { servers, name } = trial;
    if (servers === undefined) throw new ServerError('this way of running has no real servers');
    servers.prepare();
    this.#trial = trial;
    this.#program = program;
    this.#driverOf = driverOf;
    this.#recorded = servers.recorded?.[name]?.toReversed() ?? [];
    this.#known = new Set(this.#recorded.map(([hash]) => hash));
    this.#compares = servers.compares === true;
  }

  get responses(): Responses | null {
    return this.#steps;
  }

  /** Whether every step so far was replayed from an earlier run, and that recording has ended. */
  get isReplayed(): boolean {
    return this.#live === null && this.#recorded.length === 0;
  }

  /** Whether the earlier run has a next step, and its request differs from this request. */
  expectsOther(label: string, request: string): boolean {
    return this.#recorded.length > 0 && this.#recorded.at(-1)![0] !== hashOf(label, request);
  }

  /** Whether this request is the next step of the earlier run. */
  expects(label: string, request: string): boolean {
    return this.#recorded.at(-1)?.[0] === hashOf(label, request);
  }

  /** Whether every step so far was replayed from an earlier run that never made this request. */
  replaysWithout(label: string, request: string): boolean {
    return this.#live === null && this.#known.size > 0 && !this.#known.has(hashOf(label, request));
  }

  /**
   * Upgrades an old recording: replaces the next steps, if they are `former`, with one step for
   * `request`. That step has the result of the last replaced step.
   */
  merge(label: string, former: readonly string[], request: string): void {
    if (!former.every((one, at) => this.#recorded.at(-1 - at)?.[0] === hashOf(label, one))) return;
    const [last] = this.#recorded.splice(this.#recorded.length - former.length);
    if (last !== undefined) this.#recorded.push([hashOf(label, request), last[1]]);
  }

  /** Runs one of Ordeal's own steps. A replay skips it if the earlier run did not have it. */
  ownStep<T>(label: string, request: string, run: (driver: Driver) => T): T | undefined {
    return this.replaysWithout(label, request) ? undefined : this.step(label, request, run);
  }

  /**
   * `request` must determine what `run` does, and `run` may change nothing but the driver. `label`
   * names the step in a warning.
   */
  step<T>(label: string, request: string, run: (driver: Driver) => T): T {
    const hash = hashOf(label, request);
    const [recordedHash, recorded] = this.#recorded.pop() ?? [];
    if (recordedHash !== hash) this.#leaveRecorded(label);
    const result = recordedHash === hash ? recorded! : this.#run(run);
    if (recordedHash === hash && !this.#compares) this.#skipped.push(run);
    else if (recordedHash === hash && this.#run(run) !== result) this.#differs(label);
    this.#characters += result.length;
    if (this.#characters > mostCharacters) this.#steps = null;
    this.#steps?.push([hash, result]);
    return JSON.parse(result) as T;
  }

  dispose(): void {
    this.#live?.server.release();
    this.#live = null;
    this.#skipped.length = 0;
  }

  #leaveRecorded(label: string): void {
    this.#recorded = [];
    if (this.#live !== null || this.#known.size === 0) return;
    const { name, context } = this.#trial;
    const message = `the stored responses lack this run's "${label}", so the server must take over`;
    context.findings.warnings.add('responses-not-used', name, `${name}: ${message}`);
    try {
      this.#driver();
    } catch (error) {
      if (error instanceof InvalidInputError) error.message = `${message}, but ${error.message}`;
      throw error;
    }
  }

  #driver(): Driver {
    if (this.#live === null) {
      const server = this.#trial.servers!.acquire(this.#program);
      this.#live = { server, driver: this.#driverOf(server) };
    }
    return this.#live.driver;
  }

  #run(run: (driver: Driver) => unknown): string {
    for (const skipped of this.#skipped.splice(0)) skipped(this.#driver());
    return JSON.stringify(run(this.#driver()) ?? null);
  }

  #differs(label: string): void {
    const { name, context } = this.#trial;
    this.#compares = false;
    const message = `${name} responded differently to "${label}" when this seed ran again. Only a replay with the saved responses repeats it exactly`;
    context.findings.warnings.add('server-not-deterministic', name, message, 1, differingResponse);
  }
}

const hashOf = (label: string, request: string): number => fnv1a(`${label} ${request}`);
