import { expect, it } from 'vitest';
import { LinkFaults } from '../../../src/harness/faults/controls/links.ts';
import { majorityRing } from '../../../src/harness/faults/kinds/majority-ring.ts';
import type { FaultContext } from '../../../src/kafka-services/faults/context.ts';
import { World } from '../../../src/sim/world.ts';

/** For each node those with whom it can exchange questions and answers, itself too. */
function reachedIn(count: number): string[] {
  const world = new World({ seed: 'ring' });
  const nodes = Array.from({ length: count }, (_, i) => `b${i + 1}`);
  for (const node of nodes) world.addMachine(node);
  const faultContext = {
    world,
    topology: { nodes },
    links: new LinkFaults(),
  } as unknown as FaultContext;
  const fault = {
    kind: 'majority-ring',
    target: 'b2',
    atMs: 0,
    durationMs: 1,
    needs: 'nothing',
  } as const;
  majorityRing.inject({
    fault,
    machine: world.machine('b2'),
    machines: ['b2'],
    faultContext,
    context: faultContext,
  });
  const isOpen = (a: string, b: string): boolean => !world.network.link(a, b).blocked;
  return nodes.map((a) => nodes.filter((b) => a === b || (isOpen(a, b) && isOpen(b, a))).join());
}

it('in a majority ring each node asks and answers a majority, no two nodes the same one', () => {
  for (const count of [3, 4, 5, 6, 7, 8, 9]) {
    const reached = reachedIn(count);
    const fewest = Math.min(...reached.map((names) => names.split(',').length));
    expect(fewest).toBeGreaterThan(count / 2);
    expect(new Set(reached).size).toBe(count);
  }
});
