/**
 * The schema of a scenario's `machines`: what runs on each, and the names of its instances. A fault
 * targets an instance by its name, or those of a service as `a billing` or `every billing`.
 */

import * as z from 'zod';
import { AssertionError } from '../../base/assert.ts';
import type { Host, RunningProgram } from '../../host/host.ts';
import { nodeVersionAdvice, nodeVersionPattern } from '../../node-runtime/process/node-version.ts';
import { commandSchema, serverFields, stopSignalSchema } from '../declared/command-fields.ts';
import { livenessProbeSchema } from '../declared/probe-fields.ts';
import type { ProcessTrial } from '../declared/process-trial.ts';
import { addressSchema } from '../observed/router.ts';
import { type Dependency, type DependencyMachine, dependencySchema } from './dependency.ts';

/** A service written as a function that uses the simulated `Host`. Called once per process. */
export type OwnProgram = (host: Host, trial: ProcessTrial) => RunningProgram;

/** An alias of `URL`, so that users of this package's types do not need Node's types. */
export interface FileAddress extends URL {
  href: string;
}

export const mostInstances = 16;
export const mostMachines = 32;
export const usualCatchUpMs = 90_000;
const hourMs = 3_600_000;

const fileSchema = z.union([
  z.custom<FileAddress>((given) => given instanceof URL),
  z.string().min(1),
]);

const pathInImage = z.string().regex(/^\/[^\0]{0,4000}$/, 'expected an absolute path');

export const serverSchema = serverFields.extend({
  /** The built-in dependency whose protocol this server speaks, such as `postgres({ init })`. */
  protocol: z
    .custom<DependencyMachine>(
      (given) => typeof (given as DependencyMachine | null)?.dependency?.attach === 'function',
      'expected postgres(), mysql(), mongodb() or redis(). A server with HTTP needs none',
    )
    .optional(),
});

/**
 * One entry of a scenario's `machines`. One of `entry`, `command`, `image`, `program` and
 * `dependency` says what runs on it.
 */
export const machineSchema = z.strictObject({
  /** A JavaScript or TypeScript file: `new URL('../src/main.ts', import.meta.url)`, or a path. */
  entry: fileSchema.optional(),
  /**
   * The entry file of an older version of the service. If the trial has a `rolling-restart` fault,
   * this version runs until that fault deploys `entry`.
   */
  previousEntry: fileSchema.optional(),
  /** A program and its arguments, which run as a real process, instead of `entry`. */
  command: commandSchema.optional(),
  /**
   * A container [image](../guides/images.md) to run: a name that Docker or Podman knows, or the
   * path of an OCI or `docker save` archive. A `command` then replaces the image's command.
   */
  image: fileSchema.optional(),
  /** Replaces the entry point of the `image`, and removes its command. It may be empty. */
  entrypoint: z.array(z.string().max(100_000)).max(200).optional(),
  /** Replaces the working directory of the `image`. */
  workdir: pathInImage.optional(),
  /** Extra folders to create in the container, as with `VOLUME`. Each instance has its own. */
  volumes: z.array(pathInImage).max(100).optional(),
  /** Replaces the stop signal of the `image`, as in `'SIGINT'`. */
  stopSignal: stopSignalSchema.optional(),
  /**
   * Replaces the health check of the `image`: a command that runs on the machine until it succeeds.
   * A server is not ready before then, and `dependsOn` waits for it. `false` turns it off.
   */
  healthCheck: z.union([z.literal(false), commandSchema]).optional(),
  /** The entries of `machines` that must be ready before this one first starts. */
  dependsOn: z.array(z.string()).max(mostMachines).optional(),
  /** Makes the `command` a server that services depend on, such as a database. */
  server: serverSchema.optional(),
  /** If true, the `command` uses the host's network and names, and its trial runs in real time. */
  realNetwork: z.boolean().optional(),
  /** If true, a trial with this `command` runs in real time, and does not replay exactly. */
  realTime: z.boolean().optional(),
  /** If true, the `command` sees all of HOME, and its writes change the host's files. */
  hostFiles: z.boolean().optional(),
  /**
   * Mounts host files or folders: each key is a path that the `command` sees, and its value is the
   * host's path. Both can be relative to `cwd`.
   */
  mounts: z.record(z.string().min(1), fileSchema).optional(),
  /**
   * The user to run the `command` as, such as `nobody`, if Ordeal runs as root. That user then owns
   * `{{scratch}}`. With an `image`, it replaces the image's user, needs no root, and may be
   * numeric, as in `1000:1000`.
   */
  user: z
    .string()
    .regex(/^[\w.-]{1,32}(:[\w.-]{1,32})?$/, 'expected the name of a user')
    .optional(),
  /**
   * If false, Ordeal does not set the default environment variables that tell an isolated `command`
   * the addresses of its servers and its own port.
   */
  defaultEnv: z.boolean().optional(),
  /**
   * The working directory. The default is the nearest folder with a package.json above `entry` or,
   * for a `command`, above the scenario file.
   */
  cwd: fileSchema.optional(),
  /** The arguments in `process.argv`. */
  args: z.array(z.string()).max(100).default([]),
  /**
   * Environment variables, in addition to BROKERS, KAFKA_BROKERS, KAFKA_BOOTSTRAP_SERVERS, MACHINE
   * and INSTANCE, which Ordeal sets.
   */
  env: z.record(z.string(), z.string()).default({}),
  /**
   * The environment variables whose values are only [guesses](services.md#guessed-values), such as
   * those that `ordeal init` made up, or `true` if all settings are.
   */
  guessed: z.union([z.literal(true), z.array(z.string()).max(1_000)]).optional(),
  /** Files of variables, such as `.env`. Later files override earlier ones. `env` overrides all. */
  envFiles: z.array(fileSchema).max(20).optional(),
  /** Replaces a package with another package, or with the file at a URL. */
  modules: z.record(z.string().min(1), fileSchema).optional(),
  /** What `process.version` reports: `'22.12.0'`, or `'22'`. It does not change the APIs. */
  nodeVersion: z.string().regex(nodeVersionPattern, nodeVersionAdvice).optional(),
  /** The runtime that the service is written for. Default: detected from its files. */
  runtime: z.enum(['node', 'deno', 'bun']).optional(),
  /** The service as a function that runs on the simulated host, instead of an `entry` file. */
  program: z
    .custom<OwnProgram>((given) => typeof given === 'function', 'expected a function')
    .optional(),
  /**
   * Runs a server that the services use, such as a database, instead of an `entry` file: a built-in
   * `Dependency` or your own.
   */
  dependency: dependencySchema.optional(),
  /**
   * The number of instances. A single one is named `billing`; several are `billing1`, `billing2`, …
   */
  count: z.int().min(1).max(mostInstances).default(1),
  /**
   * Whether a process is also restarted after exit code 0 (`always`). That is the default, except
   * that a scenario with `load` or `expect` restarts only consumers after exit code 0.
   */
  restart: z.enum(['always', 'on-failure']).optional(),
  /**
   * If true, this is a set-up job, such as a migration. It runs once, to completion, before the
   * services start.
   */
  setUp: z.boolean().optional(),
  /**
   * The minimum time that the load waits before its first input, for a service that starts slowly.
   */
  startUpMs: z.int().min(0).max(hourMs).optional(),
  /**
   * The [time](recovery.md#a-stated-limit) within which the service must work again after a fault,
   * and finish once the load ends. Default: 90 s, and up to 15 minutes after a fault.
   */
  catchUpWithinMs: z.int().min(1_000).max(hourMs).optional(),
  /** The grace period between SIGTERM and SIGKILL. */
  stopWithinMs: z.int().min(100).max(hourMs).default(30_000),
  /** A process that fails this [probe](recovery.md#liveness-probes) is restarted. */
  livenessProbe: livenessProbeSchema.optional(),
  /** If true, the service may stay idle. Otherwise, an idle service makes a trial inconclusive. */
  mayIdle: z.boolean().default(false),
  /**
   * The `host:port` addresses that the service does not need to reach, such as a metrics collector.
   */
  mayNotReach: z.array(addressSchema).max(100).optional(),
  mayBreak: z.array(z.string()).default([]),
});

export const machineName = z
  .string()
  .regex(/^[a-z][a-z0-9-]{0,40}$/, 'lower case letters, digits and hyphens, a letter first');

export type OwnMachines = Record<string, z.output<typeof machineSchema>>;
export type OwnMachine = OwnMachines[string];

export interface HasMachines {
  readonly machines: OwnMachines;
}

export const catchUpMsOf = (machine: Pick<OwnMachine, 'catchUpWithinMs'>): number =>
  machine.catchUpWithinMs ?? usualCatchUpMs;

/** Returns the entries of `machines` that are services under test, not dependencies. */
export const servicesIn = ({ machines }: HasMachines): OwnMachines =>
  Object.fromEntries(Object.entries(machines).filter(([, one]) => !one.dependency && !one.server));

/** Whether the machine runs a real operating-system process, and not a simulated one. */
export const isReal = ({ command, image }: Pick<OwnMachine, 'command' | 'image'>): boolean =>
  command !== undefined || image !== undefined;

export const hasCommands = ({ machines }: HasMachines): boolean =>
  Object.values(machines).some(isReal);

export const hasImages = ({ machines }: HasMachines): boolean =>
  Object.values(machines).some(({ image }) => image !== undefined);

export const dependenciesOf = ({ machines }: HasMachines): ReadonlyMap<string, Dependency> =>
  new Map(
    Object.entries(machines).flatMap(([name, { dependency, server }]) => {
      const declared = dependency ?? (server && dependencyOf(server));
      return declared === undefined ? [] : [[name, declared]];
    }),
  );

function dependencyOf(given: z.output<typeof serverSchema>): Dependency {
  const { port, isDurable = false, survivesPowerLoss = false, protocol } = given;
  const { server: _, env, commandEnv, ...known }: Partial<Dependency> = protocol?.dependency ?? {};
  const login = given.login?.password === undefined ? undefined : given.login;
  return {
    kind: 'command',
    packages: [],
    ...known,
    // Leave out `warm-restart`: it only imitates a restart, and a real server is really restarted.
    faults: known.faults?.filter(({ kind }) => kind !== 'warm-restart') ?? [],
    standIn: '',
    isCommand: true,
    port,
    isDurable: isDurable || survivesPowerLoss,
    survivesPowerLoss,
    // The built-in dependency's variables contain its default port, so they apply only if this
    // server uses that port too.
    env: (host) => (port === known.port && env?.(host, login)) || {},
    commandEnv: (host) => (port === known.port && commandEnv?.(host, login)) || {},
    create: () => Promise.reject(new AssertionError('`startServer` starts a real server')),
  };
}

/** The instance names of each service, in the order of declaration. */
export const ownMachinesOf = (given: HasMachines): ReadonlyMap<string, readonly string[]> =>
  instancesOf({ machines: servicesIn(given) });

/** The instance names of each entry of `machines`, for both services and dependencies. */
export function instancesOf({ machines }: HasMachines): ReadonlyMap<string, readonly string[]> {
  return new Map(
    Object.entries(machines).map(([name, { count }]) => [
      name,
      count === 1 ? [name] : Array.from({ length: count }, (_, index) => `${name}${index + 1}`),
    ]),
  );
}

/** Reserved names: the machines that Ordeal adds to a trial, and the names of roles. */
const taken = /^([abckmp]\d+|admin|auditor|controller|final|inspector)$/;

export const isReservedName = (machine: string): boolean => taken.test(machine);

export function machineProblems(given: HasMachines): string[] {
  const all = [...instancesOf(given)].flatMap(([name, machines]) =>
    machines.map((machine) => ({ name, machine })),
  );
  const problems = all.flatMap(({ name, machine }, index) => {
    if (taken.test(machine))
      return [`machines.${name}: "${machine}" is a machine of every trial: give another name`];
    const before = all.findIndex((other) => other.machine === machine);
    return before === index ? [] : [`machines.${name}: "${machine}" is there twice`];
  });
  for (const [name, { entry, program, command, image }] of Object.entries(servicesIn(given)))
    if ([entry, program, command ?? image].filter((one) => one !== undefined).length !== 1)
      problems.push(
        `machines.${name}: give either entry or program, or a command or an image for a real process`,
      );
  for (const [name, machine] of Object.entries(given.machines))
    for (const field of ['nodeVersion', 'runtime', 'envFiles', 'modules', 'previousEntry'] as const)
      if (machine.program !== undefined && machine[field] !== undefined)
        problems.push(`machines.${name}.${field}: it applies to an entry, not to a program`);
  for (const [name, machine] of Object.entries(given.machines))
    for (const field of ['restart', 'livenessProbe'] as const)
      if (machine.setUp && machine[field] !== undefined)
        problems.push(`machines.${name}.${field}: a machine with setUp runs once: remove it`);
  problems.push(...[...dependenciesOf(given).keys()].flatMap((name) => unusedFields(given, name)));
  if (all.length > mostMachines)
    problems.push(`machines: ${all.length} in all are more than ${mostMachines}`);
  return problems;
}

const fieldsOfServers = [
  'command',
  'server',
  'realNetwork',
  'realTime',
  'args',
  'cwd',
  'env',
  'envFiles',
  'defaultEnv',
  'mounts',
  'user',
  'image',
  'entrypoint',
  'workdir',
  'volumes',
  'stopSignal',
  'healthCheck',
  'dependsOn',
];

/** Returns an error for each field that is set on a dependency but only applies to services. */
function unusedFields({ machines }: HasMachines, name: string): string[] {
  const defaults: Record<string, unknown> = machineSchema.parse({});
  const { dependency, ...fields } = machines[name]!;
  const used = dependency ? [] : fieldsOfServers;
  const kind = dependency ? `${dependency.kind}()` : 'a server';
  return Object.entries(fields)
    .filter(([field]) => !used.includes(field))
    .filter(
      ([field, value]) =>
        String(JSON.stringify(value) ?? value) !== String(JSON.stringify(defaults[field])),
    )
    .map(([field]) => `machines.${name}.${field}: ${kind} does not use it: remove it`);
}
