import { describe, expect, it } from 'vitest';
import type { Arena } from '../../../src/trial/arena/arena.ts';
import { Budget } from '../../../src/trial/faults/budget.ts';
import type { Fault } from '../../../src/trial/faults/registry.ts';

/** Why b1 may not be wiped, while it and b2 are in sync for one partition. */
function whyNot(adding: number[], removing: number[]): string | null {
  const state = { partition: 'orders-0', replicas: [1, 2, 3], isr: [1, 2], adding, removing };
  const arena = {
    wholeness: { isPresent: () => true },
    view: { partitions: new Map([['orders-0', state]]) },
    roster: { nodes: ['b1', 'b2', 'b3'], machineOf: (node: number) => `b${node}` },
  } as unknown as Arena;
  return new Budget(arena).unmetNeed({ kind: 'wipe', needs: 'copy' } as Fault, ['b1']);
}

describe('during a reassignment the budget', () => {
  it('counts on a copy that stays', () => {
    expect(whyNot([3], [])).toBeNull();
  });

  it('counts on none that goes when that ends, or is taken back', () => {
    expect(whyNot([], [2])).toMatch(/others may lack orders-0/);
    expect(whyNot([2], [])).toMatch(/others may lack orders-0/);
  });
});
