import type { Link } from '../../../sim/link.ts';
import type { BaseFaultContext } from '../context.ts';
import type { ActiveFault } from '../kind.ts';
import { linksBetween } from './link-sets.ts';
import { LinkTally, type Obstruction } from './links.ts';

/** Obstructs links until the end, and counts what they held meanwhile. */
export function obstruct(
  links: readonly Link[],
  how: Obstruction,
  context: BaseFaultContext,
): ActiveFault {
  const tally = new LinkTally(links);
  for (const link of links) context.links.begin(link, how);
  return {
    end() {
      for (const link of links) context.links.end(link, how);
      tally.close();
    },
    effect: () => tally.obstructions,
  };
}

/** The first half, which is the larger one, and the second. */
export function halves(machines: readonly string[]): [string[], string[]] {
  const size = Math.ceil(machines.length / 2);
  return [machines.slice(0, size), machines.slice(size)];
}

/** Partitions the machines `a` from the machines `b`, in both directions. */
export function separate(
  a: readonly string[],
  b: readonly string[],
  context: BaseFaultContext,
): ActiveFault {
  return obstruct(
    [...linksBetween(a, b, context), ...linksBetween(b, a, context)],
    'block',
    context,
  );
}
