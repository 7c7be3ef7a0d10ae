/**
 * Machines of the scenario's own: they start with the clients, live through all phases, learn when
 * no new work is to be begun, and are asked to stop, one sort after the other as the scenario lists
 * them, before anything is read finally.
 */
import { sometimes } from '../../base/mark.ts';
import { msToMicros, secondsToMicros } from '../../base/time.ts';
import { checkImports } from '../../foreign/loader/check-imports.ts';
import type { Program } from '../../host/host.ts';
import type { Machine } from '../../sim/machine.ts';
import type { Facts } from '../history/operations.ts';
import { type OwnMachine, ownMachinesOf } from '../processes/own-machines.ts';
import type { OpenOperation, ProcessTrial } from '../processes/process-trial.ts';
import { InvalidInputError, type Scenario } from '../scenario/scenario.ts';
import type { Orders } from './clients.ts';
import type { Experiment } from './experiment.ts';

/** So long operations under way may take once no new ones are begun. */
const finishWithinUs = secondsToMicros(60);
/** As long as an orchestrator leaves a process between SIGTERM and SIGKILL. */
const stopWithinUs = secondsToMicros(30);

/** Throws InvalidInputError where a machine is to run a file that is not there. */
export function checkEntries({ machines }: Pick<Scenario, 'machines'>): void {
  for (const [name, { entry }] of Object.entries(machines)) {
    if (entry === undefined) continue;
    try {
      checkImports(entry, { provided: ['ordeal/process'] });
    } catch (error) {
      throw new InvalidInputError(`machines.${name}.entry: ${(error as Error).message}`);
    }
  }
}

export async function startOwnMachines(experiment: Experiment, orders: Orders): Promise<void> {
  const { scenario, world, history, arena } = experiment;
  const { operations } = history;
  history.othersWrite = Object.keys(scenario.machines).length > 0;
  for (const [name, machines] of ownMachinesOf(scenario)) {
    const own = scenario.machines[name]!;
    for (const [index, name] of machines.entries()) {
      const machine = world.addMachine(name);
      const trial = trialFor(name, experiment, orders);
      machine.onEnd = () => operations.abandon(name, world.now);
      const program = await programOf(own, { name, instance: index + 1, trial }, experiment);
      const onExit = experiment.onForeignExit(name);
      arena.supervisor.run(machine, program, (code, reason) => {
        onExit(code, reason);
        // Whoever was to begin nothing more, and ended well, has done its work.
        if (code === 0 && orders.producersFinished) arena.supervisor.hold(machine);
      });
    }
  }
}

/** They have been told to begin nothing more; what is under way is let finish first. */
export async function stopOwnMachines(experiment: Experiment): Promise<void> {
  const { scenario, world, arena, history } = experiment;
  const sorts = [...ownMachinesOf(scenario).values()];
  if (sorts.length === 0) return;
  const { operations } = history;
  await experiment.runWhile(() => operations.open > 0, world.now + finishWithinUs);
  // What the last operations led to is carried on by others, as under load.
  await experiment.runUntil(world.now + msToMicros(scenario.phases.calmMs));
  for (const names of sorts) {
    const machines = names.map((name) => world.machine(name));
    for (const machine of machines) {
      arena.supervisor.hold(machine);
      machine.stop();
    }
    const areUp = (): boolean => machines.some(({ state }) => state === 'running');
    if (areUp()) await experiment.runWhile(areUp, world.now + stopWithinUs);
    for (const machine of machines) if (machine.state === 'running') kill(machine, experiment);
  }
}

function kill(machine: Machine, { world, history }: Experiment): void {
  const reason = `killed: it had not ended ${stopWithinUs / 1_000_000} s after SIGTERM`;
  world.note('process ended', `${machine.name} ${reason}`);
  machine.crash();
  history.processes.ends.push({ machine: machine.name, atUs: world.now, code: 137, reason });
}

interface Instance {
  readonly name: string;
  readonly instance: number;
  readonly trial: ProcessTrial;
}

async function programOf(
  { entry, program, args, env }: OwnMachine,
  { name, instance, trial }: Instance,
  { history }: Experiment,
): Promise<Program> {
  if (program !== undefined) return (host) => program(host, trial);
  // Loaded where it is needed: it brings a whole runtime with it.
  const { nodeProgram } = await import('../../foreign/node-program.ts');
  const told = { BROKERS: trial.brokers.join(','), MACHINE: name, INSTANCE: String(instance) };
  return nodeProgram({
    entry: entry!,
    args,
    env: { ...told, ...env },
    onOutput: (_, text) => history.processes.said(name, text),
    provide: { 'ordeal/process': () => trial },
  });
}

function trialFor(by: string, { world, history, cluster }: Experiment, orders: Orders) {
  const { operations, processes } = history;
  const trial: ProcessTrial = {
    brokers: cluster.bootstrap.map(({ host, port }) => `${host}:${port}`),
    finished: () => orders.producersFinished,
    operation(kind, about = {}): OpenOperation {
      const from = { kind, by, about: plain(about), change: null, invokedUs: world.now };
      const operation = operations.invoke(from);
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
    report: (kind, facts = {}) =>
      processes.report({ by, kind, atUs: world.now, facts: plain(facts) }),
    sometimes,
  };
  return trial;
}

/** A copy without what only its process knows. */
const plain = (facts: object): Facts => JSON.parse(JSON.stringify(facts)) as Facts;

const wordsOf = (why: unknown): string =>
  String((why as { message?: unknown } | null | undefined)?.message ?? why);
