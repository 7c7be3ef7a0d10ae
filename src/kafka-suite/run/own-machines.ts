/**
 * Runs the `machines` of a scenario as an orchestrator would: it restarts a process that exits, and
 * kills one that ignores SIGTERM. At the end it stops the services in the order of the scenario.
 */

import { sometimes } from '../../base/mark.ts';
import { msToMicros } from '../../base/time.ts';
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import { Inconclusive } from '../../harness/system.ts';
import type { Program } from '../../host/host.ts';
import { checkImports } from '../../node-runtime/loader/check-imports.ts';
import { readEnvFiles } from '../../node-runtime/process/env-files.ts';
import type { Machine } from '../../sim/machine.ts';
import { assertionsOf } from '../checks/services/assertions.ts';
import { onForeignExit } from '../checks/services/exits.ts';
import { noteRefusal } from '../checks/services/works.ts';
import type { Scenario } from '../config/scenario.ts';
import { missingPackages } from '../dependencies/packages.ts';
import { withHttpFaults } from '../faults/content/http-host.ts';
import type { ProcessEvent } from '../history/observed.ts';
import type { Facts } from '../history/operations.ts';
import { probeOf } from '../services/observe/code-log.ts';
import { ServiceProcess } from '../services/observe/processes.ts';
import { watchedHost } from '../services/observe/watched-host.ts';
import { type OwnMachine, ownMachinesOf } from '../services/own-machines.ts';
import type { OpenOperation, ProcessTrial } from '../services/process-trial.ts';
import type { Services } from '../services/services.ts';
import type { Orders } from './clients.ts';
import { dependencyEnv } from './dependencies.ts';
import type { Experiment } from './experiment.ts';
import { withFaultPoints } from './fault-points.ts';

/** Throws InvalidInputError where a machine has an entry, import or env file that cannot load. */
export function checkEntries({ machines }: Pick<Scenario, 'machines'>): void {
  for (const [name, machine] of Object.entries(machines)) {
    const { entry, runtime, modules, envFiles = [], dependency } = machine;
    const missing = dependency && missingPackages(dependency.kind, dependency.packages);
    if (missing) throw new InvalidInputError(`machines.${name}: ${missing}`);
    if (entry === undefined) continue;
    try {
      readEnvFiles(envFiles);
    } catch (error) {
      throw new InvalidInputError(`machines.${name}.${(error as Error).message}`);
    }
    try {
      checkImports(entry, { provided: ['ordeal/process', 'ordeal/streams'], runtime, modules });
    } catch (error) {
      throw new InvalidInputError(`machines.${name}.entry: ${(error as Error).message}`);
    }
  }
}

export async function startOwnMachines(
  experiment: Experiment,
  services: Services,
  orders: Orders,
): Promise<void> {
  const { scenario, world } = experiment;
  const isSetUp = (service: string): boolean => scenario.machines[service]!.setUp === true;
  const all = [...ownMachinesOf(scenario)].sort(([a], [b]) => +isSetUp(b) - +isSetUp(a));
  for (const [service, names] of all) {
    for (const [index, name] of names.entries()) {
      const machine = world.addMachine(name);
      await new Instance({ experiment, services, orders, service, machine }).start(index + 1);
      if (isSetUp(service)) await awaitSetUp(experiment, name);
    }
  }
}

/** Throws Inconclusive unless the program exits with 0. */
async function awaitSetUp(experiment: Experiment, name: string): Promise<void> {
  const { observer, world } = experiment;
  const ended = (): ServiceProcess | undefined =>
    observer.processes.on(name).find(({ end }) => end);
  await experiment.runWhile(() => ended() === undefined, world.now + msToMicros(120_000));
  if (ended()?.end?.code === 0) return;
  const why = ended()?.error ?? 'it did not exit within 120 s';
  throw new Inconclusive(`the set-up program ${name} failed: ${why}`);
}

/** A process that hangs is a violation only if `isHealthy`. */
export async function stopOwnMachines(experiment: Experiment, isHealthy: boolean): Promise<void> {
  const { scenario, world, arena, services } = experiment;
  if (services !== null) services.finalStop = isHealthy ? 'checked' : 'unchecked';
  for (const [service, names] of ownMachinesOf(scenario)) {
    const machines = names.map((name) => world.machine(name));
    for (const machine of machines) {
      arena.supervisor.hold(machine);
      machine.stop();
    }
    const areUp = (): boolean => machines.some(({ state }) => state === 'running');
    const graceUs = msToMicros(scenario.machines[service]!.stopWithinMs);
    // Each process is killed when its grace period ends, well before this limit.
    await experiment.runWhile(areUp, world.now + 2 * graceUs);
  }
}

interface InstanceParts {
  readonly experiment: Experiment;
  readonly services: Services;
  readonly orders: Orders;
  readonly service: string;
  readonly machine: Machine;
}

/** The variables in which services commonly look for their brokers. */
const brokerVariables = ['BROKERS', 'KAFKA_BROKERS', 'KAFKA_BOOTSTRAP_SERVERS'];

/** One machine of a service, through all of its processes. */
class Instance {
  readonly #parts: InstanceParts;
  readonly #settings: OwnMachine;
  /** The latest process. It is set before any code of the service runs. */
  #current!: ServiceProcess;
  /** The service has seen `finished()` return true, so it may exit. */
  #knowsOfEnd = false;

  constructor(parts: InstanceParts) {
    this.#parts = parts;
    this.#settings = parts.experiment.scenario.machines[parts.service]!;
  }

  async start(instance: number): Promise<void> {
    const { experiment, services, machine } = this.#parts;
    const { arena, history, world } = experiment;
    machine.onEnd = () => {
      history.operations.abandon(machine.name, world.now);
      if (this.#current?.end === null) this.#ends(null, 'killed');
    };
    const program = this.#watched(await this.#program(instance));
    const onExit = onForeignExit(experiment, machine.name);
    arena.supervisor.run(machine, program, (code, reason) => {
      onExit(code, reason);
      const exited = experiment.observer.processes.on(machine.name).findLast(({ end }) => end)!;
      services.exited(exited);
      if (!this.#isComplete(exited)) return;
      arena.supervisor.hold(machine);
      services.completed.add(machine.name);
    });
  }

  /** A consumer whose event loop runs empty exits with 0 too, but it is not done. */
  #isComplete({ end, sigtermUs }: ServiceProcess): boolean {
    if (this.#settings.setUp) return true;
    if (end?.code !== 0 || sigtermUs !== null) return false;
    const { experiment, machine } = this.#parts;
    const consumes = experiment.observer.processes.on(machine.name).some((one) => one.isConsumer);
    const { load, expect } = experiment.scenario;
    const runsOnce = !consumes && load.length + expect.length > 0;
    const { restart = runsOnce ? 'on-failure' : 'always' } = this.#settings;
    return restart === 'on-failure' || this.#knowsOfEnd;
  }

  #watched(program: Program): Program {
    const { experiment, services, service, machine } = this.#parts;
    const { world, observer } = experiment;
    return (bare) => {
      const host = withHttpFaults(bare, experiment.arena.content.http, this.#isBroker);
      const watched = new ServiceProcess(service, machine.name, machine.incarnation, world.now);
      this.#current = watched;
      observer.processes.add(watched);
      this.#record('start');
      const onExit = (code: number, reason: string): void => {
        if (watched.end === null) this.#ends(code, reason);
      };
      const now = () => world.now;
      const onResponse = () => experiment.events.emit('http response', { server: machine.name });
      const watch = { watched, now, isBroker: this.#isBroker, onResponse, onExit };
      const tapped = withFaultPoints(watchedHost(host, watch), experiment, watched);
      const running = program(services.context.router.routed(tapped));
      const stop = (): void => {
        if (watched.sigtermUs === null) this.#terminates(watched);
        running.stop();
      };
      const { onRejection } = running;
      return onRejection ? { stop, onRejection: onRejection.bind(running) } : { stop };
    };
  }

  readonly #isBroker = (host: string): boolean =>
    this.#parts.experiment.cluster.roster.brokers.includes(host);

  #terminates(stopping: ServiceProcess): void {
    const { experiment, services, machine } = this.#parts;
    const { arena, history, world } = experiment;
    const { stopWithinMs } = this.#settings;
    stopping.sigtermUs = world.now;
    this.#record('sigterm');
    world.schedule(msToMicros(stopWithinMs), `end of grace period of ${machine.name}`, () => {
      if (stopping.end !== null) return;
      const { finalStop } = services;
      if (finalStop !== 'unchecked') services.notStopped(stopping, finalStop === 'checked');
      const reason = `killed: it had not ended ${stopWithinMs / 1000} s after SIGTERM`;
      world.note('process ended', `${machine.name} ${reason}`);
      history.processes.ends.push({ machine: machine.name, atUs: world.now, code: 137, reason });
      arena.supervisor.hold(machine);
      machine.crash();
      arena.supervisor.release(machine);
    });
  }

  #ends(code: number | null, reason: string): void {
    const { experiment, machine } = this.#parts;
    this.#current.end = { atUs: experiment.world.now, code, reason };
    // A program that only writes files, such as a migration, has done something.
    if (code === 0 && machine.disk.usedBytes > 0) this.#current.workedUs = experiment.world.now;
    if (code === null) this.#record('killed');
    else this.#record('exit', { code });
  }

  #record(step: ProcessEvent['step'], more: { code?: number } = {}): void {
    const { machine, incarnation } = this.#current;
    const { recorder } = this.#parts.experiment.observer;
    recorder.add({ is: 'process', machine, incarnation, atUs: recorder.now, step, ...more });
  }

  async #program(instance: number): Promise<Program> {
    const { entry, program, args, cwd, env, envFiles, modules, nodeVersion, runtime } =
      this.#settings;
    const { experiment, machine } = this.#parts;
    const trial = this.#trial();
    if (program !== undefined) return (host) => program(host, trial);
    // Loaded where it is needed: it brings a whole runtime with it.
    const { nodeProgram } = await import('../../node-runtime/node-program.ts');
    const { confluentBinding } = await import('../confluent/binding.ts');
    const { nodeRdkafkaBinding } = await import('../confluent/node-rdkafka.ts');
    const { streamsModule } = await import('./streams-module.ts');
    const { findings } = this.#parts.services.context;
    const brokers = Object.fromEntries(
      brokerVariables.map((one) => [one, trial.brokers.join(',')]),
    );
    const addresses = { ...brokers, ...dependencyEnv(experiment) };
    const now = () => experiment.world.now;
    const probe = probeOf(() => this.#current.code, now, this.#isBroker);
    return nodeProgram({
      entry: entry!,
      args,
      cwd,
      nodeVersion,
      runtime,
      defaultEnv: { ...addresses, MACHINE: machine.name, INSTANCE: String(instance) },
      envFiles,
      env,
      modules,
      onStandIn: (name, message) => findings.standIn(name, message),
      onRefusal: (refusal) => noteRefusal(this.#parts.services.context, this.#current, refusal),
      onListen: (port, server) => this.#parts.services.onListen?.(machine.name, port, server),
      onOutput: (_, text) => {
        experiment.history.processes.said(machine.name, text);
        this.#current.printed(text, now());
      },
      provide: {
        'ordeal/process': () => trial,
        'ordeal/streams': (_, realm) => streamsModule(realm, experiment.clientRules),
      },
      addons: {
        'node-librdkafka': (context) =>
          nodeRdkafkaBinding(context, (name, message) => findings.standIn(name, message)),
        'confluent-kafka-javascript': (context) =>
          confluentBinding(context, (name, message) => findings.standIn(name, message)),
      },
      counts: experiment.codeCounts,
      onKeyDerived: (salt, key) => experiment.nodes.credentials.keyDerived(salt, key),
      onCrash: (crash) => void Object.assign(this.#current, { crash }),
      onExitCall: (_, exitSite) => void Object.assign(this.#current, { exitSite }),
      ...(experiment.findsCallSites ? { probe } : {}),
    });
  }

  #trial(): ProcessTrial {
    const { experiment, services, orders, machine } = this.#parts;
    const { world, history, cluster } = experiment;
    const { operations, processes } = history;
    const by = machine.name;
    return {
      brokers: cluster.bootstrap.map(({ host, port }) => `${host}:${port}`),
      finished: () => {
        this.#knowsOfEnd = orders.producersFinished;
        return orders.producersFinished;
      },
      operation: (kind, about = {}): OpenOperation => {
        if (this.#current.wasKilled) return { ok() {}, fail() {}, info() {} };
        const from = { kind, by, about: plain(about), change: null, invokedUs: world.now };
        const operation = operations.invoke(from);
        Object.assign(this.#current, { workedUs: world.now, hasEffect: true });
        const complete = (
          outcome: 'ok' | 'fail' | 'info',
          more: { result?: Facts; error?: string },
        ) => {
          if (operation.outcome === 'pending')
            operations.complete(operation, outcome, world.now, more);
        };
        return {
          ok: (result = {}) => complete('ok', { result: plain(result) }),
          fail: (why) => complete('fail', { error: wordsOf(why) }),
          info: (why) => complete('info', { error: wordsOf(why) }),
        };
      },
      report: (kind, given = {}) => {
        if (this.#current.wasKilled) return;
        const { incarnation, code } = this.#current;
        const fact = { kind, atUs: world.now, facts: plain(given) };
        Object.assign(this.#current, { workedUs: world.now, hasEffect: true });
        processes.report({ by, ...fact });
        const site = code.lastCall === null ? {} : { site: code.lastCall.site };
        services.context.reports.push({ machine: by, incarnation, ...fact, ...site });
      },
      sometimes,
      ...assertionsOf(services.context, () => this.#current),
    };
  }
}

/** A copy without what only its process knows. */
const plain = (facts: object): Facts => JSON.parse(JSON.stringify(facts)) as Facts;

const wordsOf = (why: unknown): string =>
  String((why as { message?: unknown } | null | undefined)?.message ?? why);
