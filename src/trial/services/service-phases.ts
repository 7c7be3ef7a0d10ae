/**
 * What the phases of a trial add for the user's services: the load starts once they listen, and at
 * the end they get time to catch up before they are stopped and checked.
 */

import type { Micros } from '../../base/ids.ts';
import { msToMicros } from '../../base/time.ts';
import { startEndpoint } from '../../dependencies/registry.ts';
import type { BaseFault } from '../../harness/faults/fields.ts';
import { SpoiledRecords } from '../../kafka-services/load/spoiled.ts';
import { topicCodecsOf } from '../../kafka-services/load/topic-schemas.ts';
import type { ObservedTransaction } from '../../kafka-services/observe/transactions.ts';
import {
  CatchUp,
  type FinalWait,
  instancesPastLimit,
} from '../../kafka-services/recovery/catch-up.ts';
import type { WaitStatus } from '../../kafka-services/recovery/recovery.ts';
import type { KafkaServices } from '../../kafka-services/services.ts';
import { brokersOf, type Orders } from '../../kafka-suite/run/clients.ts';
import { abortProgram } from '../../kafka-suite/workload/abort-transactions.ts';
import { serviceRecovers } from '../../services/checks/properties.ts';
import { abilitiesOf } from '../../services/commands/abilities.ts';
import { catchUpMsOf } from '../../services/context/machines.ts';
import {
  awaitDependencies,
  finishDependencies,
  startDependencies,
} from '../../services/machines/dependencies.ts';
import { startOwnMachines, stopOwnMachines } from '../../services/machines/lifecycle.ts';
import { pollWhile } from '../../services/machines/poll.ts';
import { awaitCommands } from '../../services/machines/real/start-up.ts';
import { intervalUs, longUs, timeoutUs, usualUs } from '../../services/recovery/times.ts';
import type { Experiment, KafkaOptions } from '../run/experiment.ts';
import { wiringOf } from '../run/wiring.ts';
import { endpointsOf } from '../scenario/addresses.ts';
import { configureGroups, noteUnusedConfigs } from './group-configs.ts';
import { preload, startLoad } from './start-load.ts';
import { surroundingsOf } from './surroundings.ts';

/** A producer that never stops always leaves something for the next round. */
const mostRounds = 8;

export async function startServices(experiment: Experiment, orders: Orders): Promise<void> {
  const { services, scenario } = experiment;
  if (services === null) return;
  experiment.history.othersWrite = true;
  await configureGroups(experiment);
  const spoiled = new SpoiledRecords(services.context);
  for (const [name, ends] of endpointsOf(scenario))
    startEndpoint(experiment.world, services.context, name, ends, (body) =>
      spoiled.isBadValue(body),
    );
  for (const url of Object.keys(scenario.stubs ?? {}))
    services.context.findings.standIn(url, 'A stub responded in place of this service.');
  const surroundings = surroundingsOf(experiment, services.context, orders);
  await experiment.commands?.open(wiringOf(experiment));
  await startDependencies(experiment, services, surroundings.commandEnv);
  services.openFlows(experiment.commands);
  await awaitDependencies(experiment, services);
  for (const act of services.onServersReady) act();
  const codec = [...services.context.dependencies.values()].find((one) => one.codec)?.codec;
  services.context.observer.codec = codec;
  if (scenario.schemas)
    services.context.observer.topicCodecs = await topicCodecsOf(scenario.schemas);
  const loader = await preload(experiment, services, orders);
  await startOwnMachines(experiment, services, surroundings);
  if (scenario.load.length > 0) await startLoad(experiment, services, orders, loader);
}

const longestCatchUpUs = ({ context }: KafkaServices): Micros =>
  msToMicros(Math.max(0, ...Object.values(context.machines).map(catchUpMsOf)));

/** Call it before the first fault. */
export function beginRecovery(experiment: Experiment, { shortWait }: KafkaOptions): void {
  const { services, scenario, plan, faultContext } = experiment;
  const { breaks = serviceRecovers.name, checks } = scenario;
  if (breaks === scenario.breaks && checks.properties.some(({ name }) => name === breaks)) return;
  // A scenario that must break another property relies on the times of its faults.
  const { skipsIdleTime } = abilitiesOf(experiment.commands);
  if (services === null || !skipsIdleTime || breaks !== serviceRecovers.name) return;
  const { recovery } = services;
  recovery.begin(
    Math.max(shortWait ? 0 : longUs, longestCatchUpUs(services)),
    plan.faults.some(({ afterRecovery }) => afterRecovery),
  );
  faultContext.faultPoints.isRecovering = () => holdBackFault(experiment, { afterRecovery: true });
}

/** Advances the wait for a recovery, and returns whether a fault that is due must stay back. */
export function holdBackFault(
  experiment: Experiment,
  { afterRecovery }: Pick<BaseFault, 'afterRecovery'>,
): boolean {
  const { services, faultContext } = experiment;
  if (!services?.recovery.withinUs || afterRecovery === false) return false;
  const { recovery } = services;
  if (recovery.waitedUs > intervalUs) abort(experiment, services.takeOrphans());
  return afterRecovery
    ? faultContext.faultPoints.isActing || recovery.poll('fault') !== 'done'
    : recovery.poll('scripted-fault') !== 'done';
}

/** Call it at the end of the steady state, while the load still runs. */
export async function watchServices(experiment: Experiment): Promise<void> {
  const { services } = experiment;
  if (services === null) return;
  await awaitCommands(experiment, services.context);
  // In real time no fault waits for a recovery, but the end of the trial does.
  if (!abilitiesOf(experiment.commands).skipsIdleTime && experiment.scenario.breaks === undefined)
    services.recovery.begin(longestCatchUpUs(services), false);
  const status = await awaitEnd(experiment, services, () => services.recovery.poll('end-of-load'));
  // The load goes on while a consumer lags, to see whether the lag grows.
  const watchLag = (): WaitStatus => (services.isLagging ? 'waiting' : 'done');
  if (status === 'done') await awaitEnd(experiment, services, watchLag, timeoutUs);
  // A fault excuses exits for about the usual time, so only later ones can fail the trial.
  await pollWhile(experiment, () => services.keepsExiting, 2 * usualUs);
}

/** Polls until a wait has ended. Meanwhile it aborts the transactions that ended processes left. */
async function awaitEnd(
  experiment: Experiment,
  services: KafkaServices,
  poll: () => WaitStatus,
  forUs?: Micros,
): Promise<WaitStatus> {
  let status: WaitStatus = 'waiting';
  const step = (): boolean => {
    abort(experiment, services.takeOrphans());
    status = poll();
    return status === 'waiting';
  };
  await pollWhile(experiment, step, forUs);
  return status;
}

/** Progress is required only of services on a healthy cluster. */
export async function finishServices(
  experiment: Experiment,
  isHealthy: boolean,
  wait: FinalWait,
): Promise<void> {
  const { services, scenario, world, history } = experiment;
  if (services === null) return;
  const { load, context } = services;
  load.isFinished = true;
  const loadEndUs = world.now;
  const isBusy = (): boolean => history.operations.open > 0 || load.pending > 0;
  await experiment.runWhile(isBusy, world.now + intervalUs);
  if (load.pending > 0) load.problem ??= `load: ${load.pending} records were never acknowledged`;
  // Checkers of the scenario may rely on this pause: they can wait for things that no flow
  // declares.
  await experiment.runUntil(world.now + msToMicros(scenario.phases.calmMs));
  if (isHealthy) {
    await catchUp(experiment, services, wait);
    services.checkPace(loadEndUs);
    const pastLimit = instancesPastLimit(services);
    for (const { name } of pastLimit) {
      const message = `${name} was missing when catchUpWithinMs ran out`;
      context.findings.warnings.add('recovery-not-checked', name, message);
    }
    if (pastLimit.length === 0)
      await pollWhile(experiment, () => services.recovery.poll('shutdown') === 'waiting');
    noteUnusedConfigs(experiment, context);
  }
  await stopOwnMachines(experiment, services, isHealthy);
  const leftOpen = (): ObservedTransaction[] =>
    context.observer.transactions.open.filter(({ begin }) => context.observer.processes.of(begin));
  const abortsAgain = (): boolean => abort(experiment, leftOpen());
  await pollWhile(experiment, abortsAgain, intervalUs);
  await finishDependencies(experiment, services);
}

async function catchUp(
  experiment: Experiment,
  services: KafkaServices,
  wait: FinalWait,
): Promise<void> {
  const settled = new Set<string>();
  let goal: string | null = null;
  for (let rounds = 0; rounds < mostRounds; rounds++) {
    const round = new CatchUp(services, settled, wait);
    if (round.goal === goal) return;
    goal = round.goal;
    if ((await awaitEnd(experiment, services, () => round.poll())) === 'ran-out') return;
  }
}

/**
 * An open transaction blocks readers until its timeout, which may be 15 minutes. Returns whether
 * there was one to abort.
 */
function abort(experiment: Experiment, open: readonly ObservedTransaction[]): boolean {
  if (open.length === 0) return false;
  const { view, world } = experiment;
  const transactions = open.map(({ begin: { transactionalId } }) => {
    const { producerId, producerEpoch, coordinator } = view.transactions.get(transactionalId)!;
    const leader = view.partitions.get(coordinator)?.leader ?? -1;
    return { transactionalId, producerId, producerEpoch, coordinator: leader };
  });
  // No machine of a scenario can have an underscore in its name.
  const name = `abort_${world.machines.length}`;
  world.addMachine(name).start(abortProgram(transactions, brokersOf(experiment)));
  return true;
}
