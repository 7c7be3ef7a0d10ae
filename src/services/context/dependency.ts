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

/**
 * A dependency, such as a database, as a scenario declares it. The object is shared between trials,
 * so it must hold no state of a trial.
 */
export interface Dependency<Context extends ServiceContext = ServiceContext> {
  /** The name of the function that declares the dependency, such as `redis`. Used in messages. */
  readonly kind: string;
  /**
   * Describes how the simulated dependency differs from the real system. Every trial result
   * includes this text.
   */
  readonly standIn: string;
  /** The npm packages that the dependency needs. A missing one is a usage error. */
  readonly packages: readonly string[];
  /** The dependency's port, to which the scenario's `addresses` route connections. */
  readonly port?: number;
  /** Whether its data survives a crash and a power loss. If so, the default faults include both. */
  readonly isDurable?: boolean;
  /** If false, the default faults include no power loss of this dependency, even if `isDurable`. */
  readonly survivesPowerLoss?: boolean;
  /** Extra faults to add to the default faults. Ordeal sets their target and time. */
  readonly faults?: readonly MixedFault[];
  /** Like `faults`, but these only slow the dependency down, so they are injected more often. */
  readonly delays?: readonly MixedFault[];
  /**
   * Creates a parser that splits one connection's bytes into requests, so that faults can be
   * injected at each request. The default parses HTTP.
   */
  protocol?(): Protocol;
  /**
   * Creates a filter that masks the values that the server generates per connection, so that a
   * process can be started from a snapshot. Only built-in dependencies set it.
   */
  responseMask?(): ResponseMask;
  /**
   * True if the dependency reports its writes by calling `trial.wrote`, so that a flow can use them
   * as outputs. Without this field and without `protocol`, the HTTP requests that it accepts count
   * as its writes.
   */
  readonly reportsWrites?: boolean;
  /**
   * Which flow sources and destinations this database can evaluate: `{ sql }` or `{ collection }`.
   * It gets their queries in `trial.queries`.
   */
  readonly watches?: 'sql' | 'collection';
  /**
   * The real server program behind this dependency, which runs in lock-step with the simulation. It
   * is a usage error if the program is not installed.
   */
  readonly server?: ServerProgram;
  /**
   * Returns the operations of `service` on this kind of dependency that never succeeded. Called
   * once per `kind`, not once per machine.
   */
  failingOperations?(context: ServiceContext, service: string): FailingOperation[];
  /**
   * The environment variables that services get. `host` is the machine's name. `login` is the
   * account of a real server, and is set only if it has a password.
   */
  env(host: string, login?: ServerLogin): Readonly<Record<string, string>>;
  /** Extra environment variables for services that run as real processes, such as Spring's. */
  commandEnv?(host: string, login?: ServerLogin): Readonly<Record<string, string>>;
  /** Whether this dependency is a machine with `command` and `server`. Only Ordeal sets it. */
  readonly isCommand?: boolean;
  /**
   * Connects to a real server process in order to read its data. Called instead of `create` if this
   * dependency is given as the `protocol` of a machine's `server`.
   */
  attach?(trial: DependencyTrial<Context>, access: ServerAccess): Promise<ServerReader>;
  /**
   * Creates the client with which the scenario's `load` inserts rows, for a database that sets
   * `watches`. Called outside simulated time.
   */
  rowClient?(): Promise<RowClient>;
  /**
   * Creates the dependency for one trial. Called outside simulated time, so it may load packages.
   */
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
  /** The key that was written. A flow selects writes by matching its `name` pattern against it. */
  readonly key: string;
  readonly value: string;
  /** The type of the data, by which a flow can select writes. `deleted`: the key was removed. */
  readonly type?: string | undefined;
}

/** The interface through which a dependency reports to, and queries, the trial that runs it. */
export interface DependencyTrial<Context extends ServiceContext = ServiceContext> {
  /** The name of the dependency's machine. */
  readonly name: string;
  readonly context: Context;
  /** Starts real server processes. Needed only by a dependency that sets `server`. */
  readonly servers?: ServerRunner | undefined;
  /** The queries of the scenario's flows that this dependency must run and report the rows of. */
  readonly queries: readonly WatchedQuery[];
  /** Returns the client process and source line that last wrote to the connection from `peer`. */
  originOf(peer: string): EventOrigin;
  /** Records a write when it has taken effect. `peer` is the `peer` of the accepted connection. */
  wrote(peer: string, write: DependencyWrite): void;
  /** The wall time at which the trial starts, in milliseconds since 1970. */
  readonly startMs?: number;
  /** Converts the machine's wall time to the time that a database should store, in milliseconds. */
  storedMs?(wallMs: number): number;
  /**
   * Whether an injected fault drops the response to the database commit that `client` is making.
   */
  losesCommitResponse(client: string): boolean;
  /** How long an injected fault delays the database commit that `client` is making. */
  commitDelayMs?(client: string, random: RandomStream): number;
  /** Whether the chaos phase, in which faults are injected, is over. */
  haveFaultsEnded?(): boolean;
  /**
   * Ends the trial as inconclusive. Call it when a limitation of the simulated dependency would
   * otherwise cause a false alarm.
   */
  giveUp(reason: string): void;
}

/** The running instance of a dependency in one trial. */
export interface RunningDependency {
  /** The program that runs on the dependency's machine. It restarts after each crash or exit. */
  readonly program: Program;
  /** Whether the dependency accepts requests. Services and final checks wait until it does. */
  isReady(): boolean;
  /** Why the dependency is not ready. A trial that gives up waiting reports this text. */
  whyNotReady?(): string;
  /**
   * Returns the reader of records for a flow's `{ dependency }` source or destination. Called once
   * for each of them, before `program` runs.
   */
  end?(declared: DeclaredEnd): EndSource;
  /**
   * Returns the flow destination that `ordeal init` should suggest for writes to `key`, in place of
   * the default `{ dependency }`.
   */
  endFor?(key: string): FlowEnd | undefined;
  /** The database names that clients have used. Set only if each name gets its own database. */
  readonly databasesInUse?: Iterable<string>;
  /** Called when a service has derived a key from a password, as a SCRAM client does. */
  onKeyDerived?(salt: Uint8Array, key: Uint8Array): void;
  /**
   * The recorded responses of the dependency's real server, for replays. Null if they were too
   * large to keep.
   */
  readonly responses?: Responses | null;
  /**
   * Injects a `warm-restart` fault, and returns the function that ends it. The dependency must list
   * that fault in its `faults`.
   */
  warmRestart?(): () => void;
  /** Frees the dependency's resources. Called when the trial has its result. */
  dispose?(): void;
  /** Runs its final checks. Called when the services have stopped and the dependency is ready. */
  finish?(done: () => void): void;
  /**
   * Decodes Kafka records. Set by a dependency that knows their schemas, like a schema registry.
   */
  readonly codec?: RecordCodec;
}

/** An entry of a scenario's `machines` that runs a dependency. */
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

/** Returns one of the scenario's dependencies for each distinct `kind`. */
export const kindsOf = ({ declared }: ServiceContext): Dependency[] => [
  ...new Map([...declared.values()].map((one) => [one.kind, one])).values(),
];
