/**
 * The schema of a scenario's `machines`: what runs on each, and the names of its instances. A fault
 * targets them by name, or as `a billing` or `every billing`.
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

/** A program written against the host interface, called once per process. */
export type OwnProgram = (host: Host, trial: ProcessTrial) => RunningProgram;

/** A `URL`. Using `URL` directly would make users of the package's types need Node's types. */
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
  /** The built-in dependency whose protocol it speaks, such as `postgres({ init })`. */
  protocol: z
    .custom<DependencyMachine>(
      (given) => typeof (given as DependencyMachine | null)?.dependency?.attach === 'function',
      'expected postgres(), mysql(), mongodb() or redis(). A server with HTTP needs none',
    )
    .optional(),
});

/** One of `entry`, `command`, `image`, `program` and `dependency` says what runs. */
export const machineSchema = z.strictObject({
  /** A JavaScript or TypeScript file: `new URL('../src/main.ts', import.meta.url)`, or a path. */
  entry: fileSchema.optional(),
  /** An older version. It runs until a `rolling-restart` deploys `entry`, if the plan has one. */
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
  /** More folders that exist in the `image`, as with `VOLUME`. Each instance has its own. */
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
  /** Maps a path in the `command` to a host file or folder. Both can be relative to `cwd`. */
  mounts: z.record(z.string().min(1), fileSchema).optional(),
  /**
   * Under root, the `command` runs as this user, such as `nobody`, who then owns `{{scratch}}`.
   * With an `image`, it replaces the image's user, needs no root, and may be numeric, as in
   * `1000:1000`.
   */
  user: z
    .string()
    .regex(/^[\w.-]{1,32}(:[\w.-]{1,32})?$/, 'expected the name of a user')
    .optional(),
  /** If false, an isolated `command` gets no variables for its servers and its port. */
  defaultEnv: z.boolean().optional(),
  /**
   * The working directory. The default is the nearest folder with a package.json above `entry`, or
   * for a `command` above the scenario.
   */
  cwd: fileSchema.optional(),
  /** The arguments in `process.argv`. */
  args: z.array(z.string()).max(100).default([]),
  /** Added to BROKERS, KAFKA_BROKERS, KAFKA_BOOTSTRAP_SERVERS, MACHINE and INSTANCE. */
  env: z.record(z.string(), z.string()).default({}),
  /** The variables that are [guesses](services.md#guessed-values), or `true` for all settings. */
  guessed: z.union([z.literal(true), z.array(z.string()).max(1_000)]).optional(),
  /** Files of variables, such as `.env`. Later files override earlier ones. `env` overrides all. */
  envFiles: z.array(fileSchema).max(20).optional(),
  /** Replaces a package with another package, or with the file at a URL. */
  modules: z.record(z.string().min(1), fileSchema).optional(),
  /** What `process.version` reports: `'22.12.0'`, or `'22'`. It does not change the APIs. */
  nodeVersion: z.string().regex(nodeVersionPattern, nodeVersionAdvice).optional(),
  /** The runtime that the service is written for. Default: detected from its files. */
  runtime: z.enum(['node', 'deno', 'bun']).optional(),
  /** A function on the simulated host, instead of `entry`. */
  program: z
    .custom<OwnProgram>((given) => typeof given === 'function', 'expected a function')
    .optional(),
  /** A server beside the services: a built-in `Dependency` or your own, instead of `entry`. */
  dependency: dependencySchema.optional(),
  /** The number of instances: `billing`, or `billing1`, `billing2`, … */
  count: z.int().min(1).max(mostInstances).default(1),
  /**
   * Whether to restart after exit code 0. Default: `always`, but in a scenario with `load` or
   * `expect` only a consumer is restarted then.
   */
  restart: z.enum(['always', 'on-failure']).optional(),
  /** If true, it runs once, to its end, before the services start: a migration, for example. */
  setUp: z.boolean().optional(),
  /** For a service that starts slowly: the load waits at least this long. */
  startUpMs: z.int().min(0).max(hourMs).optional(),
  /**
   * The [time](recovery.md#a-stated-limit) within which it must work again after a fault, and
   * finish once the load ends. Default: 90 s, and up to 15 minutes after a fault.
   */
  catchUpWithinMs: z.int().min(1_000).max(hourMs).optional(),
  /** The grace period between SIGTERM and SIGKILL. */
  stopWithinMs: z.int().min(100).max(hourMs).default(30_000),
  /** A process that fails this [probe](recovery.md#liveness-probes) is restarted. */
  livenessProbe: livenessProbeSchema.optional(),
  /** If true, a trial in which it does nothing is not inconclusive. */
  mayIdle: z.boolean().default(false),
  /** The `host:port` pairs that it works without, such as a metrics collector. */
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

/** The entries that are not dependencies. */
export const servicesIn = ({ machines }: HasMachines): OwnMachines =>
  Object.fromEntries(Object.entries(machines).filter(([, one]) => !one.dependency && !one.server));

/** Whether it runs as a real process. */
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
    // A real server has real restarts.
    faults: known.faults?.filter(({ kind }) => kind !== 'warm-restart') ?? [],
    standIn: '',
    isCommand: true,
    port,
    isDurable: isDurable || survivesPowerLoss,
    survivesPowerLoss,
    // The variables of the built-in dependency name its usual port.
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
