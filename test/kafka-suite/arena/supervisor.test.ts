import { expect, it } from 'vitest';
import { secondsToMicros } from '../../../src/base/time.ts';
import { Supervisor } from '../../../src/harness/faults/controls/supervisor.ts';
import type { Program } from '../../../src/host/host.ts';
import { World } from '../../../src/sim/world.ts';

it('a process that goes on without a disk is started anew, also if it is frozen by then', async () => {
  const world = new World({ seed: 'supervisor' });
  const machine = world.addMachine('b1');
  let processes = 0;
  const program: Program = (host) => {
    processes++;
    return { stop: () => host.exit(0, 'asked to stop') };
  };
  const supervisor = new Supervisor(world);
  supervisor.run(machine, program);
  await world.runUntil(secondsToMicros(1));
  supervisor.ail(machine);
  supervisor.pause(machine);
  supervisor.recover(machine);
  await world.runUntil(secondsToMicros(5));
  expect(processes).toBe(1);
  expect(supervisor.awaitsRestart(machine)).toBe(true);
  supervisor.resume(machine);
  await world.runUntil(secondsToMicros(10));
  expect(processes).toBe(2);
  expect(supervisor.awaitsRestart(machine)).toBe(false);
});
