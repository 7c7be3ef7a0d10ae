import { expect, it } from 'vitest';
import { World } from '../../src/sim/world.ts';

const done = () => Promise.resolve();

it.each([
  ['finally', 4, () => done().finally(() => {})],
  ['finally with a promise', 4, () => done().finally(done)],
  ['finally after a rejection', 4, () => Promise.reject(new Error()).finally(() => {})],
  ['a returned promise', 3, async () => done()],
  ['all', 2, () => Promise.all([done()])],
])('%s takes %i microtask turns on every runtime', async (_, expected, start) => {
  const world = new World({ seed: '1' });
  let [turns, isSettled] = [0, false];
  const settle = () => {
    isSettled = true;
  };
  world.schedule(1, 'count', async () => {
    for (start().then(settle, settle); !isSettled; turns++) await 0;
  });
  await world.runUntil(2);
  expect(turns).toBe(expected);
});
