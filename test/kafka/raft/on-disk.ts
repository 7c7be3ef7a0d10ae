import { expect } from 'vitest';
import type { Host } from '../../../src/host/host.ts';
import { World } from '../../../src/sim/world.ts';

/** Runs steps on one disk, each in a process of its own. */
export async function onDisk(...steps: ((host: Host) => void | Promise<void>)[]): Promise<World> {
  const world = new World({ seed: 'state file' });
  const machine = world.addMachine('m');
  for (const step of steps) {
    let isDone = false;
    machine.start((host) => {
      host.disk.makeDirectory('data');
      void Promise.resolve(step(host)).then(() => {
        isDone = true;
      });
      return { stop: () => {} };
    });
    await world.runWhile(() => !isDone, world.now + 1_000_000);
    expect(world.failure).toBeNull();
    expect(isDone).toBe(true);
    machine.powerLoss();
  }
  return world;
}
