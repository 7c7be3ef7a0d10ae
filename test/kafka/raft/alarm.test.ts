import { expect, it } from 'vitest';
import { Alarm } from '../../../src/kafka/raft/alarm.ts';
import { World } from '../../../src/sim/world.ts';

it.each<[(number | 'cancel')[], number[], number]>([
  [[2, 2], [2], 1],
  [[3, 1], [1], 1],
  [[1, 2, 3], [3], 2],
  [[1, Number.POSITIVE_INFINITY], [], 1],
  [[1, 'cancel'], [], 0],
  [[1, 'cancel', 2], [2], 1],
])('an alarm set to seconds %o rings at %j, and wakes %i times', async (steps, rings, wakes) => {
  const world = new World({ seed: 'alarm' });
  const rung: number[] = [];
  world.addMachine('m').start((host) => {
    const alarm = new Alarm(host, () => rung.push(Math.round(world.now / 1_000_000)));
    const startUs = host.clock.monotonicUs();
    for (const step of steps) {
      if (step === 'cancel') alarm.cancel();
      else alarm.set(startUs + step * 1_000_000);
    }
    return { stop: () => {} };
  });
  await world.runUntil(500_000);
  const before = world.events;
  await world.runUntil(9_000_000);
  expect([rung, world.events - before]).toEqual([rings, wakes]);
});
