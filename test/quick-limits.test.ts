import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { whyTooSlow } from './quick-rule.ts';
import { boot, plainWorld } from './sim/support.ts';

const usage = globalThis[Symbol.for('ordeal quick usage')];

it('counts the simulated events of a quick file, and rejects too many', async () => {
  const world = plainWorld();
  await boot(world, 'm1');
  expect(usage.events).toBe(world.events);
  expect(usage.events).toBeGreaterThan(0);
  expect(whyTooSlow(usage)).toBeNull();
  expect(whyTooSlow({ ...usage, events: 50_001 })).toMatch(/50001 events.*long\.test\.ts/);
});

it('rejects a quick file that starts a process', () => {
  spawnSync('no-such-program');
  expect(whyTooSlow(usage)).toMatch('started no-such-program');
  usage.commands.length = 0;
});
