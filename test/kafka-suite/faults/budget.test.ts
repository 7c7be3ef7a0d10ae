import { describe, expect, it } from 'vitest';
import type { FaultContext } from '../../../src/kafka-services/faults/context.ts';
import { Budget } from '../../../src/trial/faults/budget.ts';
import type { Fault } from '../../../src/trial/faults/registry.ts';

const wipe = { kind: 'wipe', needs: 'copy' } as Fault;

/** While b1 and b2 are in sync for one partition. */
function budgetWhile(adding: number[], removing: number[]): Budget {
  const state = { partition: 'orders-0', replicas: [1, 2, 3], isr: [1, 2], adding, removing };
  return budgetOf(state, () => true);
}

function budgetOf(state: object, isPresent: (node: number) => boolean): Budget {
  const faultContext = {
    health: { isInUse: () => true, isPresent, isDamaged: (node) => !isPresent(node) },
    view: { partitions: new Map([['orders-0', state]]) },
    topology: { nodes: ['b1', 'b2', 'b3'], machineOf: (node: number) => `b${node}` },
  } as unknown as FaultContext;
  return new Budget(faultContext);
}

const whyNot = (adding: number[], removing: number[]): string | null =>
  budgetWhile(adding, removing).unmetNeed(wipe, ['b1'])?.label ?? null;

it.each([
  ['late-request', 'BrokerRegistration', 'beyond the budget while registrations come late'],
  ['stragglers', 'BrokerRegistration', 'beyond the budget while registrations come late'],
  ['lost-response', 'BrokerRegistration', null],
  ['late-request', 'Produce', null],
])('the budget, for a wipe during %s of %s: %s', (kind, api, why) => {
  const budget = budgetWhile([], []);
  const fault = { kind, api } as Fault;
  budget.injected(fault, ['b3']);
  expect(budget.unmetNeed(wipe, ['b1'])?.label ?? null).toBe(why);
  budget.ended(fault);
  expect(budget.unmetNeed(wipe, ['b1'])).toBeNull();
});

it.each([
  [['b1', 'b3'], 'beyond the budget while others may lack orders-0'],
  [['b3'], null],
])('while b3 is damaged and in sync the budget says of %s: %s', (machines, why) => {
  const replicas = [1, 2, 3];
  const state = { partition: 'orders-0', replicas, isr: replicas, adding: [], removing: [] };
  const budget = budgetOf(state, (node) => node !== 3);
  expect(budget.unmetNeed(wipe, machines)?.label ?? null).toBe(why);
});

it.each([
  ['b1', 3, 'beyond the budget while another replica of orders-0 may be damaged'],
  ['b3', 3, null],
  ['b1', 4, null],
])('damages %s while node %i is damaged outside the ISR: %s', (machine, damaged, why) => {
  const state = {
    partition: 'orders-0',
    replicas: [1, 2, 3],
    isr: [1, 2],
    adding: [],
    removing: [],
  };
  const budget = budgetOf(state, (node) => node !== damaged);
  expect(budget.unmetNeed({ kind: 'bit-rot', needs: 'copy' }, [machine])?.label ?? null).toBe(why);
});

describe('during a reassignment the budget', () => {
  it('counts on a copy that stays', () => {
    expect(whyNot([3], [])).toBeNull();
  });

  it('counts on none that goes when that ends, or is taken back', () => {
    expect(whyNot([], [2])).toMatch(/others may lack orders-0/);
    expect(whyNot([2], [])).toMatch(/others may lack orders-0/);
  });
});
