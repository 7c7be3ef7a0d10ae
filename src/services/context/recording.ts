/**
 * Records each request of a trial to its real server (a "step") with the result, so that a replay
 * needs no server. If a replay makes a different request, for example after a fix, the server is
 * started, executes the earlier steps, and handles the rest.
 */

import { fnv1a } from '../../base/fnv.ts';
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import type { DependencyTrial } from './dependency.ts';
import { type RealServer, ServerError, type ServerProgram } from './real-server.ts';

/** A recording of a real server: for each request in order, its hash and its result as JSON. */
export type Responses = readonly (readonly [request: number, result: string])[];

/** The `detail` of the warning that a real server responded differently when a seed ran again. */
export const differingResponse = 'response';

const mostCharacters = 64 << 20;

export class Recording<Driver> {
  readonly #trial: DependencyTrial;
  readonly #program: ServerProgram;
  readonly #driverOf: (server: RealServer) => Driver;
  #steps: Responses[number][] | null = [];
  #characters = 0;
  /** The earlier run's requests and results that have not been replayed yet, in reverse order. */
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

  /**
   * Whether all requests so far were answered from an earlier run's recording, which is used up.
   */
  get isReplayed(): boolean {
    return this.#live === null && this.#recorded.length === 0;
  }

  /** Whether the recording of the earlier run continues with a request other than this one. */
  expectsOther(label: string, request: string): boolean {
    return this.#recorded.length > 0 && this.#recorded.at(-1)![0] !== hashOf(label, request);
  }

  /** Whether this request is the next one in the recording of the earlier run. */
  expects(label: string, request: string): boolean {
    return this.#recorded.at(-1)?.[0] === hashOf(label, request);
  }

  /** Whether this run is still replaying a recording, and that recording lacks this request. */
  replaysWithout(label: string, request: string): boolean {
    return this.#live === null && this.#known.size > 0 && !this.#known.has(hashOf(label, request));
  }

  /**
   * Upgrades a recording of an older release: if its next requests are `former`, replaces them with
   * the single `request`, which gets the result of the last of them.
   */
  merge(label: string, former: readonly string[], request: string): void {
    if (!former.every((one, at) => this.#recorded.at(-1 - at)?.[0] === hashOf(label, one))) return;
    const [last] = this.#recorded.splice(this.#recorded.length - former.length);
    if (last !== undefined) this.#recorded.push([hashOf(label, request), last[1]]);
  }

  /**
   * Like `step`, for a request that Ordeal makes itself, not for a service. A replay skips the
   * request if the recording lacks it.
   */
  ownStep<T>(label: string, request: string, run: (driver: Driver) => T): T | undefined {
    return this.replaysWithout(label, request) ? undefined : this.step(label, request, run);
  }

  /**
   * Returns the result of one request: from the recording if it matches, or else by calling `run`
   * on the real server. `request` must determine what `run` does, and `run` may change nothing but
   * the driver. `label` names the request in warnings.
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
