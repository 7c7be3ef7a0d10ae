import { describe, expect, it } from 'vitest';
import { obstacleToConvergence } from '../../../src/kafka-suite/checks/liveness/convergence.ts';
import { Impairments } from '../../../src/kafka-suite/model/impairments.ts';
import { boot, plainWorld } from '../../sim/support.ts';
import { LogLab, newestSegment } from './log-lab.ts';

const topology = { nodes: ['b1', 'b2'], machineOf: (node) => `b${node}` };

describe('the periods of faults', () => {
  const on = (machine, count) => [{ machine, effect: { count } }];
  const trial = {
    plan: { faults: [{ durationMs: 1_000 }, { durationMs: 9_000 }, { durationMs: 9_000 }] },
    times: { healingUs: 5e6 },
    faultReports: () => [
      { id: 0, kind: 'pause', at: 1_000, affected: on('b1', 1) },
      { id: 1, kind: 'full-disk', at: 4_000, affected: on('b2', 0) },
      { id: 2, kind: 'crash', at: -1, affected: [] },
    ],
  };
  const impairments = new Impairments(trial, topology);
  const { hadFault } = impairments;

  it('cover one machine, kind and time', () => {
    expect(hadFault('b1', 1.5e6, 3e6, ['pause'])).toBe(true);
    expect(hadFault('b2', 1.5e6, 3e6)).toBe(false);
    expect(hadFault('b1', 1.5e6, 3e6, ['crash'])).toBe(false);
    expect([hadFault('b1', 0, 0.9e6), hadFault('b1', 2.1e6, 9e6)]).toEqual([false, false]);
  });

  it('end when healing begins', () => {
    expect([hadFault('b2', 4.9e6, 9e6), hadFault('b2', 5.1e6, 9e6)]).toEqual([true, false]);
  });

  it('affect a node only if they had an effect', () => {
    expect([1, 2].map((node) => impairments.affectedUntil(node))).toEqual([2e6, -1]);
  });
});

it('a moment counts the time for which that node was paused', async () => {
  const world = plainWorld();
  for (const name of topology.nodes) await boot(world, name);
  world.machine('b1').pause();
  await world.runUntil(world.now + 2e6);
  world.machine('b1').resume();
  await world.runUntil(world.now + 1e6);
  const { momentOf } = new Impairments({ world }, topology);
  expect([1, 2].map((node) => momentOf(node, world.now).heldUs)).toEqual([2e6, 0]);
});

it.each([
  ['orders-0/00000000000000000000.log', false],
  ['recovery-point-offset-checkpoint', false],
  ['orders-1/00000000000000000000.log', true],
  ['disk2/old-orders-0/00000000000000000000.log', true],
])(
  'damaged-disk: after damage to %s, a loss in orders-0 is reported: %s',
  async (path, isReported) => {
    const lab = await LogLab.start();
    lab.append();
    await lab.flush();
    lab.machine.disk.faults.damagedPaths.push(path);
    newestSegment(lab.machine).truncate(0, 0);
    await lab.crash();
    expect(lab.broken().includes('flushed-survives')).toBe(isReported);
  },
);

it('a partition without ISR and ELR is named before the repair that waits for it', () => {
  const obstacle = (elr) => {
    const view = { newestApplied: () => 0, partitions: [{ partition: 'orders-0', isr: [], elr }] };
    return obstacleToConvergence({ nodes: [] }, view, { obstacle: () => 'b4 is damaged' });
  };
  expect(obstacle([])).toMatch(/^orders-0 has no replica .* unclean election$/);
  expect(obstacle([1])).toBe('b4 is damaged');
});
