/** Which links lie between whom: what faults of the network act on. */

import type { Link } from '../../../sim/link.ts';
import type { BaseFaultContext } from '../context.ts';
import { profileOf } from '../topology.ts';

export type Whom = 'brokers' | 'nodes' | 'clients' | 'everybody';

/** All of `whom` but the target itself. In a trial without nodes, that is every other machine. */
export function counterparts(target: string, whom: Whom, { topology }: BaseFaultContext): string[] {
  const { servers, nodes, clients } = topology;
  const groups = { brokers: servers, nodes, clients, everybody: [...nodes, ...clients] };
  return groups[nodes.length === 0 ? 'everybody' : whom].filter((name) => name !== target);
}

/** From each of the first to each of the second, that way only. */
export function linksBetween(
  from: readonly string[],
  to: readonly string[],
  { world }: BaseFaultContext,
): Link[] {
  return from.flatMap((a) => to.map((b) => world.network.link(a, b)));
}

/** Both ways between the machine and everybody else. */
export function linksOf(machine: string, context: BaseFaultContext): Link[] {
  const others = counterparts(machine, 'everybody', context);
  return [...linksBetween(others, [machine], context), ...linksBetween([machine], others, context)];
}

/** The nodes, or the instances of the target's service, beginning with the target. */
export function ringFrom(target: string, { topology }: BaseFaultContext): string[] {
  const start = topology.nodes.indexOf(target);
  if (start < 0) return [...profileOf(target, topology).instances];
  return [...topology.nodes.slice(start), ...topology.nodes.slice(0, start)];
}
