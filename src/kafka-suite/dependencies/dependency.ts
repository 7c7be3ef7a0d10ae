/**
 * A dependency is a machine beside Kafka that services connect to, such as a cache.
 * It starts before the services, stops with the trial and is a target for faults. It is
 * not under test, so the checks of services do not apply to it.
 */
import * as z from 'zod';
import type { Program } from '../../host/host.ts';
import type { ServiceContext } from '../services/context.ts';
import type { WatchedQuery } from '../services/flow/watched-query.ts';
import type { RecordCodec } from './record-codec.ts';

/** What a scenario declares. It is shared between trials, so it holds no state of a trial. */
export interface Dependency {
  /** The name of the function that declares it, such as `redis`. */
  readonly kind: string;
  /** How it differs from the real system. Every result has this text. */
  readonly standIn: string;
  /** The optional peer dependencies that it needs. A missing one is a usage error. */
  readonly packages: readonly string[];
  /** The port that its `addresses` lead to. */
  readonly port?: number;
  /** Its data survives a crash and a power loss, so the service mix injects both. */
  readonly isDurable?: boolean;
  /** The variables that services get. `host` is the machine's name. */
  env(host: string): Readonly<Record<string, string>>;
  /** Called once per trial, outside simulated time. It may load packages. */
  create(trial: DependencyTrial): Promise<RunningDependency>;
}

/** What a dependency can do in its trial. */
export interface DependencyTrial {
  /** Its machine. */
  readonly name: string;
  readonly context: ServiceContext;
  /** The SQL queries of flows that run on it. */
  readonly queries: readonly WatchedQuery[];
  /** Whether a fault drops the response to this commit of `client`. */
  losesCommitResponse(client: string): boolean;
  /** Ends the trial as inconclusive, before a limit of the stand-in causes a false alarm. */
  giveUp(reason: string): void;
}

/** A dependency in one trial. */
export interface RunningDependency {
  /** Runs again after each crash or exit. */
  readonly program: Program;
  /** Whether it serves requests. Services and final checks wait for it. */
  isReady(): boolean;
  /** Frees what it holds. Called when the trial has its result. */
  dispose?(): void;
  /** Runs its final checks. Called when the services have stopped and it is ready. */
  finish?(done: () => void): void;
  /** Set by a dependency that knows the schemas of records. */
  readonly codec?: RecordCodec;
}

/** An entry of a scenario's `machines`. */
export interface DependencyMachine {
  readonly dependency: Dependency;
}

export const dependencySchema: z.ZodType<Dependency, Dependency> = z.custom<Dependency>(
  (given) => typeof (given as Dependency | null)?.create === 'function',
  'expected the result of postgres(), redis() or schemaRegistry() in place of this entry',
);
