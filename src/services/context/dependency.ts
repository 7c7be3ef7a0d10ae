/**
 * A dependency is a machine that services connect to, such as a cache.
 * It starts before the services, stops with the trial and is a target for faults. It is
 * not under test, so the checks of services do not apply to it.
 */

import * as z from 'zod';
import type { Program } from '../../host/host.ts';
import type { RandomStream } from '../../host/random.ts';
import type { DeclaredEnd } from '../declared/ends.ts';
import type { FlowEnd } from '../declared/flow.ts';
import type { RecordCodec } from '../load/record-codec.ts';
import type { RowClient } from '../load/row-client.ts';
import type { MixedFault } from '../observed/disturbance.ts';
import type { EventOrigin } from '../observed/effects.ts';
import type { Protocol, ResponseMask } from '../observed/protocol.ts';
import type { WatchedQuery } from '../observed/watched-query.ts';
import type { ServerLogin } from '../servers/login.ts';
import type { ServerAccess, ServerReader } from '../servers/reader.ts';
import type { ServiceContext } from './context.ts';
import type { EndSource } from './end.ts';
import type { ServerProgram, ServerRunner } from './real-server.ts';
import type { Responses } from './recording.ts';

/** What a scenario declares. It is shared between trials, so it holds no state of a trial. */
export interface Dependency<Context extends ServiceContext = ServiceContext> {
  /** The name of the function that declares it, for messages. */
  readonly kind: string;
  /** How the stand-in differs from the real system. Every trial result includes this text. */
  readonly standIn: string;
  /** The npm packages that it needs. A missing one is a usage error. */
  readonly packages: readonly string[];
  /** The port that its `addresses` lead to. */
  readonly port?: number;
  /** Its data survives a crash and a power loss, so the service mix injects both. */
  readonly isDurable?: boolean;
  /** If false, the mix leaves out the power loss of a durable dependency. */
  readonly survivesPowerLoss?: boolean;
  /** More faults for the service mix, which sets their target and time. */
  readonly faults?: readonly MixedFault[];
  /** Like `faults`, but these only slow the dependency down, so the mix injects them more often. */
  readonly delays?: readonly MixedFault[];
  /** Splits one connection into requests, which become fault points. Default: HTTP. */
  protocol?(): Protocol;
  /** Masks per-connection values for starts from a snapshot. Only built-in dependencies set it. */
  responseMask?(): ResponseMask;
  /**
   * True if the dependency calls `trial.wrote`, so that a flow can end in it. Without this field
   * and without `protocol`, the HTTP requests that it accepts count as its writes.
   */
  readonly reportsWrites?: boolean;
  /** The kind of flow end that it serves through `trial.queries`. */
  readonly watches?: 'sql' | 'collection';
  /** The real server that runs in lock-step with the trial. A missing program is a usage error. */
  readonly server?: ServerProgram;
  /** The operations of a service that never succeeded. Called once per kind. */
  failingOperations?(context: ServiceContext, service: string): FailingOperation[];
  /**
   * The environment variables that services get. `host` is the machine's name. `login` is the
   * account of a real server, and is set only if it has a password.
   */
  env(host: string, login?: ServerLogin): Readonly<Record<string, string>>;
  /** More variables for real processes, such as Spring's. */
  commandEnv?(host: string, login?: ServerLogin): Readonly<Record<string, string>>;
  /** Set by Ordeal for a `command` with `server`. */
  readonly isCommand?: boolean;
  /** Called instead of `create` if this dependency is the `protocol` of a real server. */
  attach?(trial: DependencyTrial<Context>, access: ServerAccess): Promise<ServerReader>;
  /** Lets the load insert rows into a database that `watches`. Called outside simulated time. */
  rowClient?(): Promise<RowClient>;
  /** Called once per trial, outside simulated time. It may load packages. */
  create(trial: DependencyTrial<Context>): Promise<RunningDependency>;
}

export interface FailingOperation {
  readonly operation: string;
  readonly count: number;
  readonly message: string;
  /** False if the failure may be harmless: a probe at start-up, or an insert of an existing row. */
  readonly isDecisive: boolean;
}

/** Something that a dependency has stored for a client. */
export interface DependencyWrite {
  /** The `name` of a flow end is matched against this key. */
  readonly key: string;
  readonly value: string;
  /** The `type` of a flow end is matched against this. With `deleted`, the key was removed. */
  readonly type?: string | undefined;
}

/** What a dependency can do in its trial. */
export interface DependencyTrial<Context extends ServiceContext = ServiceContext> {
  /** The name of the dependency's machine. */
  readonly name: string;
  readonly context: Context;
  /** For a dependency with a `server`. */
  readonly servers?: ServerRunner | undefined;
  /** The queries of flows that run on this dependency. */
  readonly queries: readonly WatchedQuery[];
  /** The process and source line that last wrote to an accepted connection. */
  originOf(peer: string): EventOrigin;
  /** Records a write when it has taken effect. `peer` is the `peer` of the accepted connection. */
  wrote(peer: string, write: DependencyWrite): void;
  /** The wall time at which the trial starts, in milliseconds since 1970. */
  readonly startMs?: number;
  /** Converts the machine's wall time to the time that a database should store, in milliseconds. */
  storedMs?(wallMs: number): number;
  /** Whether a fault drops the response to this commit of `client`. */
  losesCommitResponse(client: string): boolean;
  /** How long a fault delays this commit of `client`. */
  commitDelayMs?(client: string, random: RandomStream): number;
  /** Whether the chaos phase, in which faults are injected, is over. */
  haveFaultsEnded?(): boolean;
  /** Ends the trial as inconclusive, before a limit of the stand-in causes a false alarm. */
  giveUp(reason: string): void;
}

/** A dependency in one trial. */
export interface RunningDependency {
  /** Runs again after each crash or exit. */
  readonly program: Program;
  /** Whether it serves requests. Services and final checks wait for it. */
  isReady(): boolean;
  /** Why the dependency is not ready. A trial that gives up waiting reports this text. */
  whyNotReady?(): string;
  /** Serves a `{ dependency }` end of a flow. Called once for each, before `program` runs. */
  end?(declared: DeclaredEnd): EndSource;
  /** The flow end that `ordeal init` suggests for writes to `key`, if not `{ dependency }`. */
  endFor?(key: string): FlowEnd | undefined;
  /** The database names that clients have used. Set only if each name gets its own database. */
  readonly databasesInUse?: Iterable<string>;
  /** Called when a service has derived a key from a password, as a SCRAM client does. */
  onKeyDerived?(salt: Uint8Array, key: Uint8Array): void;
  /** The recorded responses of its lock-step server. Null if they were too large to keep. */
  readonly responses?: Responses | null;
  /** Begins a `warm-restart`, which its `faults` must list. Returns the function that ends it. */
  warmRestart?(): () => void;
  /** Frees the dependency's resources. Called when the trial has its result. */
  dispose?(): void;
  /** Runs its final checks. Called when the services have stopped and the dependency is ready. */
  finish?(done: () => void): void;
  /** Set by a dependency that knows the schemas of records. */
  readonly codec?: RecordCodec;
}

/** An entry of a scenario's `machines`. */
export interface DependencyMachine {
  readonly dependency: Dependency;
}

export const dependencySchema: z.ZodType<Dependency, Dependency> = z
  .custom<Dependency>(
    (given) => typeof (given as Dependency | null)?.create === 'function',
    'expected a Dependency. A built-in one, such as postgres(), takes the place of the whole entry',
  )
  .refine(
    (given) => typeof (given as { calls?: unknown }).calls !== 'function',
    'a dependency has no member "calls" since 0.11.0: remove it, and report writes with trial.wrote',
  );

/** One dependency of each kind. */
export const kindsOf = ({ declared }: ServiceContext): Dependency[] => [
  ...new Map([...declared.values()].map((one) => [one.kind, one])).values(),
];
