/**
 * The only way from a trial to its real server. Each step is recorded, so that a replay needs no
 * server. If a replay makes another request than the recorded run, as after a fix, the server is
 * started, catches up on the earlier steps and takes over.
 */

import type { DependencyTrial } from '../dependency.ts';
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
  /** What is left of the earlier run, in reverse order. */
  #recorded: Responses[number][];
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
    this.#compares = servers.compares === true;
  }

  get responses(): Responses | null {
    return this.#steps;
  }

  /** Every step so far came from an earlier run, which has no more. */
  get isReplayed(): boolean {
    return this.#live === null && this.#recorded.length === 0;
  }

  /**
   * `request` must determine what `run` does, and `run` may change nothing but the driver. `label`
   * names the step in a warning.
   */
  step<T>(label: string, request: string, run: (driver: Driver) => T): T {
    const hash = hashOf(`${label} ${request}`);
    const [recordedHash, recorded] = this.#recorded.pop() ?? [];
    if (recordedHash !== hash) this.#recorded = [];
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

  #run(run: (driver: Driver) => unknown): string {
    if (this.#live === null) {
      const server = this.#trial.servers!.acquire(this.#program);
      this.#live = { server, driver: this.#driverOf(server) };
    }
    for (const skipped of this.#skipped.splice(0)) skipped(this.#live.driver);
    return JSON.stringify(run(this.#live.driver) ?? null);
  }

  #differs(label: string): void {
    const { name, context } = this.#trial;
    this.#compares = false;
    const message = `${name} responded differently to "${label}" when this seed ran again. Only a replay with the saved responses repeats it exactly`;
    context.findings.warnings.add('server-not-deterministic', name, message, 1, differingResponse);
  }
}

/** FNV-1a. */
function hashOf(text: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x1000193);
  return hash >>> 0;
}
