/** Validates, starts and stops the services of a scenario, in the order in which it lists them. */

import type { Micros } from '../../base/ids.ts';
import { msToMicros } from '../../base/time.ts';
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import { Inconclusive } from '../../harness/system.ts';
import { checkImports } from '../../node-runtime/loader/check-imports.ts';
import { readEnvFiles } from '../../node-runtime/process/env-files.ts';
import { realProcessHint } from '../commands/advice.ts';
import { awaitFirstSnapshots, awaitSnapshotTime } from '../commands/start-up.ts';
import type { ServiceContext } from '../context.ts';
import type { Services } from '../services.ts';
import { addMachineWithDisk } from './file-system.ts';
import { Instance } from './instance.ts';
import { missingPackages } from './packages.ts';
import type { ServiceProcess } from './processes.ts';
import type { HasMachines } from './schema.ts';
import { ownMachinesOf } from './schema.ts';
import type { ServiceTrial, Surroundings } from './trial.ts';

/** Throws InvalidInputError where a machine has an entry, import or env file that cannot load. */
export function checkEntries({ machines }: HasMachines): void {
  for (const [name, machine] of Object.entries(machines)) {
    const { runtime, modules, envFiles = [], dependency } = machine;
    const missing = dependency && missingPackages(dependency.kind, dependency.packages);
    if (missing) throw new InvalidInputError(`machines.${name}: ${missing}`);
    try {
      readEnvFiles(envFiles);
    } catch (error) {
      throw new InvalidInputError(`machines.${name}.${(error as Error).message}`);
    }
    const options = { provided: ['ordeal/process', 'ordeal/streams'], runtime, modules };
    for (const field of ['entry', 'previousEntry'] as const) {
      try {
        if (machine[field] !== undefined) checkImports(machine[field], options);
      } catch (error) {
        const { message } = error as Error;
        const hint = realProcessHint(message, machine, null);
        throw new InvalidInputError(`machines.${name}.${field}: ${message}${hint}`);
      }
    }
  }
}

export async function startOwnMachines(
  trial: ServiceTrial,
  services: Services,
  surroundings: Surroundings,
): Promise<void> {
  const { scenario } = trial;
  let waitedUs: Micros | undefined;
  const isSetUp = (service: string): boolean => scenario.machines[service]!.setUp === true;
  const all = [...ownMachinesOf(scenario)].sort(([a], [b]) => +isSetUp(b) - +isSetUp(a));
  for (const [service, names] of all) {
    if (!isSetUp(service)) waitedUs ??= await awaitSnapshotTime(trial);
    for (const [index, name] of names.entries()) {
      const machine = addMachineWithDisk(
        trial,
        name,
        scenario.machines[service]!.command !== undefined,
      );
      await new Instance({ trial, services, surroundings, service, machine }).start(index + 1);
      if (isSetUp(service)) await awaitSetUp(trial, services.context, name);
    }
  }
  services.snapshotDelayUs = (waitedUs ?? 0) + (await awaitFirstSnapshots(trial));
}

/** Throws Inconclusive unless the program exits with 0. */
async function awaitSetUp(
  trial: ServiceTrial,
  { processes }: ServiceContext,
  name: string,
): Promise<void> {
  const { world } = trial;
  const ended = (): ServiceProcess | undefined => processes.on(name).find(({ end }) => end);
  await trial.runWhile(() => ended() === undefined, world.now + msToMicros(120_000));
  if (ended()?.end?.code === 0) return;
  const why = ended()?.error ?? 'it did not exit within 120 s';
  throw new Inconclusive(`the set-up program ${name} failed: ${why}`);
}

/** A process that hangs is a violation only if `isHealthy`. */
export async function stopOwnMachines(
  trial: ServiceTrial,
  services: Services,
  isHealthy: boolean,
): Promise<void> {
  const { scenario, world, arena } = trial;
  services.finalStop = isHealthy ? 'checked' : 'unchecked';
  for (const [service, names] of ownMachinesOf(scenario)) {
    const machines = names.map((name) => world.machine(name));
    for (const machine of machines) {
      arena.supervisor.hold(machine);
      machine.stop();
    }
    const areUp = (): boolean => machines.some(({ state }) => state === 'running');
    const graceUs = msToMicros(scenario.machines[service]!.stopWithinMs);
    // Each process is killed when its grace period ends, well before this limit.
    await trial.runWhile(areUp, world.now + 2 * graceUs);
  }
}
