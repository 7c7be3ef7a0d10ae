/**
 * A dependency is a machine beside Kafka that services connect to: a database, a cache or a schema
 * registry. It starts before the services, stops with the trial and is a target for faults. It is
 * not under test, so the checks of services do not apply to it.
 */
import * as z from 'zod';
import type { Program } from '../../host/host.ts';
import type { EventOrigin, ObservedEvent } from '../history/observed.ts';
import type { ServiceContext } from '../services/context.ts';

/** What a scenario declares. It is shared between trials, so it holds no state of a trial. */
export interface Dependency {
  /** The name of the function that declares it, such as `postgres`. */
  readonly kind: string;
  /** How it differs from the real system. Every result has this text. */
  readonly standIn: string;
  /** The optional peer dependencies that it needs. A missing one is a usage error. */
  readonly packages: readonly string[];
  /** Whether its data survives a crash. Only then does the service mix end its process. */
  readonly isDurable: boolean;
  /** The variables that services get. `host` is the machine's name. */
  env(host: string): Readonly<Record<string, string>>;
  /** Called once per trial, outside simulated time. It may load packages. */
  create(trial: DependencyTrial): Promise<RunningDependency>;
}

export interface DependencyTrial {
  /** The machine's name. */
  readonly machine: string;
  readonly context: ServiceContext;
  /** The process at the other end of a connection, with the line that last wrote to it. */
  originOf(peer: string): EventOrigin;
  /** Adds an event to the observed history. */
  record(event: ObservedEvent): void;
  /** Ends the trial as inconclusive. `reason` names the limit or mistake, and a remedy. */
  giveUp(reason: string): void;
}

/** A dependency in one trial. */
export interface RunningDependency {
  /** Runs again after each crash or exit. */
  readonly program: Program;
  /** Whether it serves requests and has no work left. Services and final checks wait for it. */
  isReady(): boolean;
  /** Runs its own checks, after the services have stopped. */
  conclude?(): void;
}

/** An entry of a scenario's `machines`. */
export interface DependencyMachine {
  readonly dependency: Dependency;
}

export const dependencySchema: z.ZodType<Dependency, Dependency> = z.custom<Dependency>(
  (given) => typeof (given as Dependency | null)?.create === 'function',
  'expected the result of postgres(), redis() or schemaRegistry() in place of this entry',
);
