/** Starts the dependencies of a scenario before its services, and waits for them at the end. */

import { microsToMs, msToMicros, secondsToMicros } from '../../base/time.ts';
import { Inconclusive } from '../../harness/system.ts';
import { beatUs } from '../commands/snapshots.ts';
import type { DependencyTrial } from '../context/dependency.ts';
import { dependenciesOf, instancesOf } from '../context/machines.ts';
import { servingHttp } from '../effects/http/serving.ts';
import { intercepted } from '../effects/intercept.ts';
import { startOrderOf } from './order.ts';
import { noteDiskLimits } from './real/disks.ts';
import { startServer } from './real/start-server.ts';
import { timeLimit } from './real/time-limit.ts';
import type { Services } from './services.ts';
import type { ServiceTrial } from './trial.ts';

const readyWithinUs = secondsToMicros(60);
const stepUs = msToMicros(50);

/** No event runs here. */
export async function startDependencies(
  trial: ServiceTrial,
  services: Services,
  commandEnv: Readonly<Record<string, string>>,
): Promise<void> {
  const { scenario, world, faultContext } = trial;
  const { context } = services;
  const { findings, dependencies } = context;
  for (const [name, dependency] of dependenciesOf(scenario)) {
    const own: DependencyTrial = {
      name,
      context,
      servers: trial.servers,
      storedMs: (wallMs) =>
        trial.commands?.isAtFirstSnapshot ? wallMs - (wallMs % microsToMs(beatUs)) : wallMs,
      startMs: world.network.kernel.wallStartMs,
      queries: context.queries.filter(
        ({ kind, database = name }) =>
          kind === (dependency.watches ?? 'sql') && database.split('/')[0] === name,
      ),
      originOf: (peer) => context.effects.originOfPeer(peer),
      wrote(peer, { key, value, type }) {
        const origin = context.effects.originOfPeer(peer);
        const write = { origin, name: key, type, record: { key, value } };
        context.effects.writes.of('dependency', name).add(write);
      },
      losesCommitResponse: (client) =>
        [...faultContext.commitLosses].some(
          (loss) => loss.left > 0 && [name, client].includes(loss.machine) && loss.left-- > 0,
        ),
      commitDelayMs(client, random) {
        const delay = [...faultContext.commitDelays].find(
          ({ machine, oneIn }) => [name, client].includes(machine) && random.int(oneIn) === 0,
        );
        if (delay !== undefined) delay.held++;
        return delay?.holdMs ?? 0;
      },
      haveFaultsEnded: () => trial.times.healingUs < Infinity,
      giveUp(reason) {
        findings.inconclusive.push(reason);
        services.isHopeless = true;
      },
    };
    if (dependency.isCommand) {
      dependencies.set(name, await startServer(trial, services, own, commandEnv));
      continue;
    }
    // The notice of a real server also names its version.
    if (dependency.server === undefined) findings.standIn(name, dependency.standIn);
    const running = await dependency.create(own);
    dependencies.set(name, running);
    if (running.warmRestart)
      faultContext.warmRestarts?.set(name, running.warmRestart.bind(running));
    const { program } = running;
    const isHttp = !dependency.reportsWrites && dependency.protocol === undefined;
    const requests = servingHttp(context, name);
    faultContext.supervisor.run(
      world.addMachine(name),
      isHttp ? (host) => program(intercepted(host, [requests])) : program,
    );
  }
}

/** Call it when the services have stopped. */
export async function finishDependencies(trial: ServiceTrial, services: Services): Promise<void> {
  const { dependencies, processes, findings } = services.context;
  await awaitDependencies(trial, services);
  for (const [name, running] of dependencies) {
    if (!services.connectedServers.has(name) && !processes.all.some(({ peers }) => peers.has(name)))
      findings.warnings.add('unused-dependency', name, `no service ever connected to ${name}`);
    if (running.finish === undefined) continue;
    let isDone = false;
    running.finish(() => {
      isDone = true;
    });
    await trial.runWhile(() => !isDone, trial.world.now + readyWithinUs);
    if (!isDone) throw new Inconclusive(`${name} did not finish its checks within 60 s`);
  }
  if (trial.commands === null) return;
  for (const end of services.readEnds) await end.finish(trial);
  noteDiskLimits(trial, services);
  const { files } = trial.commands;
  for (const [name, { written }] of files.size > 1 && !trial.scenario.sharedFiles ? files : [])
    if (written !== undefined)
      findings.standIn(
        `files of ${name}`,
        `It wrote ${written} to its own copy of the project. If processes must share files, set sharedFiles: true in the scenario.`,
      );
  // The others are nodes of the cluster, which is still to be read.
  const real = Object.keys(trial.commands.machines);
  const own = [...instancesOf(trial.scenario).values()].flat();
  for (const name of real.filter((one) => own.includes(one))) {
    trial.faultContext.supervisor.hold(trial.world.machine(name));
    trial.world.machine(name).crash();
  }
  if (real.every((one) => own.includes(one))) await trial.commands.close();
}

/** Throws Inconclusive if one does not become ready. */
export async function awaitDependencies(trial: ServiceTrial, services: Services): Promise<void> {
  const { world, scenario, faultContext } = trial;
  let hasTime = timeLimit(trial, readyWithinUs);
  for (const name of startOrderOf(scenario)) {
    const running = services.context.dependencies.get(name);
    if (running === undefined) continue;
    if (services.waitingServers.delete(name)) {
      faultContext.supervisor.release(world.machine(name));
      hasTime = timeLimit(trial, readyWithinUs);
    }
    while (world.machine(name).state !== 'running' || !running.isReady()) {
      if (!hasTime())
        throw new Inconclusive(
          `${name} was not ready within 60 s: ${running.whyNotReady?.() ?? 'see its log with replay --logs'}`,
        );
      await trial.runUntil(world.now + stepUs);
    }
  }
}

/** The variables through which services find the dependencies. The first of a kind wins. */
export const dependencyEnv = (
  { scenario }: ServiceTrial,
  of: 'env' | 'commandEnv' = 'env',
): Record<string, string> =>
  Object.assign(
    {},
    ...[...dependenciesOf(scenario)].reverse().map(([name, one]) => one[of]?.(name)),
  );
