/** Runs the mocks of each release's `implementations.ts`, including those that no longer compile. */
import { mockDependencyTrial } from 'ordeal';
import { schemaRegistry } from 'ordeal/schema-registry';
import { World } from 'ordeal/sim';
import { afterEach, expect, it, vi } from 'vitest';
import { create as createOf09 } from '../fixtures/released/6bb45ef1/implementations.ts';
import { create as createOf07 } from '../fixtures/released/29b77c07/implementations.ts';
import { wrapped } from '../fixtures/released/aa27e856/implementations.ts';

afterEach(() => vi.unstubAllGlobals());

it.each([
  ['0.7.0', createOf07],
  ['0.9.0', createOf09],
])('runs a built-in dependency with the mock of %s', async (_, create) => {
  // The fixtures only declare this function.
  vi.stubGlobal('stub', () => {});
  const world = new World({ seed: '1' });
  const { dependency } = schemaRegistry({ schemas: [{ subject: 'note', schema: '"string"' }] });
  const running = await create(dependency, mockDependencyTrial({}, world).context);
  expect(running.isReady()).toBe(false);
  world.addMachine('db').start(running.program);
  await world.runUntil(5_000_000);
  expect(running.isReady()).toBe(true);
});

it("runs 0.8.0's wrapper around a mock's messaging", () => {
  const waitsOf = () => ({ recoveryUs: 5, noticeUs: 9 });
  const { context } = mockDependencyTrial({ context: { messaging: { waitsOf } } });
  const messaging = wrapped(context.messaging);
  expect([messaging.waitsOf(), messaging.sent()]).toEqual([{ recoveryUs: 5, noticeUs: 0 }, []]);
});
