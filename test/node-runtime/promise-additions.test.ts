import { expect, it } from 'vitest';
import { nodeProgram, World } from '../../src/sim.ts';

it('keeps what a process adds to Promise from other processes and later trials', async () => {
  const entry = new URL('packages/promise-delay.cjs', import.meta.url);
  const waited = [];
  for (const _ of [1, 2]) {
    const world = new World({ seed: '1' });
    for (const name of ['a', 'b'])
      world.addMachine(name).start(nodeProgram({ entry, onOutput: () => waited.push(name) }));
    await world.runUntil(1_000_000);
  }
  expect(waited).toEqual(['a', 'b', 'a', 'b']);
});
