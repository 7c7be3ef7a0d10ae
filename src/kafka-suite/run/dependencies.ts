/** Starts the dependencies of a scenario before its services, and waits for them at the end. */
import { msToMicros, secondsToMicros } from '../../base/time.ts';
import { Inconclusive } from '../../harness/system.ts';
import { dependenciesOf } from '../services/own-machines.ts';
import type { Services } from '../services/services.ts';
import type { Experiment } from './experiment.ts';

const readyWithinUs = secondsToMicros(60);
const stepUs = msToMicros(50);

export async function startDependencies(experiment: Experiment, services: Services): Promise<void> {
  const { scenario, world, arena } = experiment;
  const { context } = services;
  const { findings, dependencies } = context;
  for (const [name, dependency] of dependenciesOf(scenario)) {
    findings.standIn(name, dependency.standIn);
    const running = await dependency.create({
      name,
      context,
      queries: context.queries.filter(({ database = name }) => database.split('/')[0] === name),
      losesCommitResponse: (client) =>
        [...arena.commitLosses].some(
          (loss) => loss.left > 0 && [name, client].includes(loss.machine) && loss.left-- > 0,
        ),
      giveUp(reason) {
        findings.inconclusive.push(reason);
        services.isHopeless = true;
      },
    });
    dependencies.set(name, running);
    arena.supervisor.run(world.addMachine(name), running.program);
  }
  await awaitDependencies(experiment, services);
}

/** Call it when the services have stopped. */
export async function finishDependencies(
  experiment: Experiment,
  services: Services,
): Promise<void> {
  const { dependencies, observer, findings } = services.context;
  await awaitDependencies(experiment, services);
  for (const [name, running] of dependencies) {
    if (!observer.processes.all.some(({ peers }) => peers.has(name)))
      findings.warnings.add('unused-dependency', name, `no service ever connected to ${name}`);
    if (running.finish === undefined) continue;
    let isDone = false;
    running.finish(() => {
      isDone = true;
    });
    await experiment.runWhile(() => !isDone, experiment.world.now + readyWithinUs);
    if (!isDone) throw new Inconclusive(`${name} did not finish its checks within 60 s`);
  }
}

/** Throws Inconclusive if one does not become ready. */
async function awaitDependencies(experiment: Experiment, { context }: Services): Promise<void> {
  const { world } = experiment;
  const deadlineUs = world.now + readyWithinUs;
  for (const [name, running] of context.dependencies) {
    while (world.machine(name).state !== 'running' || !running.isReady()) {
      if (world.now >= deadlineUs)
        throw new Inconclusive(`${name} was not ready within 60 s: see its log with replay --logs`);
      await experiment.runUntil(world.now + stepUs);
    }
  }
}

/** The variables through which services find the dependencies. The first of a kind wins. */
export const dependencyEnv = ({ scenario }: Experiment): Record<string, string> =>
  Object.assign({}, ...[...dependenciesOf(scenario)].reverse().map(([name, one]) => one.env(name)));
