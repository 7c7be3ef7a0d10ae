/** Which faults can have reached a service. Only those may excuse or explain what it did. */

import type { Micros } from '../../base/ids.ts';
import type { ServiceContext } from '../context/context.ts';
import type { Disturbance } from '../observed/disturbance.ts';

/** Whether it is a broker, a controller, or the client that changes the cluster. */
export const isOfCluster = (
  { processes, dependencies }: ServiceContext,
  machine: string,
): boolean => processes.on(machine).length === 0 && !dependencies.has(machine);

/**
 * The faults of this span on `machines`, on those that call them, and on all that they depend on so
 * far: the servers that they connect to, the other clients of a database, the members of their
 * groups and the users of their transactional ids.
 */
export function faultsReaching(
  context: ServiceContext,
  machines: readonly string[],
  fromUs: Micros,
  toUs: Micros,
): Disturbance[] {
  const { processes, dependencies } = context;
  const { all } = processes;
  const ids = new Map(all.map((one) => [one, context.messaging.sharedIds(one)]));
  const callersOf = (machine: string): string[] =>
    all.flatMap((one) => (one.peers.has(machine) ? [one.machine] : []));
  const reached = new Set(machines);
  for (const machine of reached) {
    if (dependencies.has(machine)) for (const client of callersOf(machine)) reached.add(client);
    const own = processes.on(machine);
    for (const { peers } of own) for (const peer of peers) reached.add(peer);
    // A crash loop has thousands of processes, so they are not compared in pairs.
    const ownIds = new Set(own.flatMap((one) => ids.get(one)!));
    for (const [other, shared] of ids)
      if (shared.some((id) => ownIds.has(id))) reached.add(other.machine);
  }
  const usesCluster = [...reached].some(context.messaging.isServer);
  const callers = machines.flatMap(callersOf);
  const reaches = (machine: string): boolean =>
    reached.has(machine) ||
    callers.includes(machine) ||
    (usesCluster && isOfCluster(context, machine));
  return context.disturbances(fromUs, toUs).filter((one) => one.machines.some(reaches));
}
