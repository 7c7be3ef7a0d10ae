import { linksBetween, ringFrom } from '../controls/link-sets.ts';
import { obstructionWords } from '../controls/links.ts';
import { obstruct } from '../controls/obstruct.ts';
import { withoutInstances } from '../controls/unsupported.ts';
import { baseKind } from '../kind.ts';

export const majorityRing = baseKind({
  name: 'majority-ring',
  description:
    'each node reaches a different majority of the nodes. On a service with at least 3 instances, the instances form the ring',
  story: 'each machine in the ring of % reaches a different majority for ~',
  harm: 'nothing',
  fields: {},
  unsupported: (_, machine) => withoutInstances(3, machine),
  /**
   * Both ways, for a node whose questions arrive and whose answers do not reaches nobody: each
   * reaches those that stand near it in the ring, on either side. Of three all would be near, and
   * the two beside the target do not reach each other.
   */
  inject({ machine: { name }, machines, context }) {
    // All instances of a service share one ring; each blocks its own inbound links.
    const isShared = machines.length > 1 && !context.topology.nodes.includes(name);
    const ring = ringFrom(isShared ? machines[0]! : name, context);
    const near = Math.ceil(Math.floor(ring.length / 2) / 2);
    const isCut = (i: number, j: number): boolean => {
      if (ring.length === 3) return i !== j && i > 0 && j > 0;
      const apart = Math.abs(i - j);
      return Math.min(apart, ring.length - apart) > near;
    };
    const links = ring.flatMap((node, i) => {
      if (isShared && node !== name) return [];
      const others = ring.filter((_, j) => isCut(i, j));
      return linksBetween(others, [node], context);
    });
    return obstruct(links, 'block', context);
  },
  messages: obstructionWords,
});
