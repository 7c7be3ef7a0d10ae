/** The NestJS example, run from its TypeScript sources. */
import { expect, it } from 'vitest';
import billing from '../examples/nest-billing/nest-billing.ts';
import { trial } from '../src/index.ts';

it('the NestJS service pays every order and shuts down', async () => {
  const phases = { ...billing.phases, chaosMs: 4000, calmMs: 1000 };
  const machines = { billing: { ...billing.machines.billing!, count: 1 } };
  const { result, history } = await trial(
    { ...billing, phases, machines },
    { seed: '1', complete: true },
  );
  expect(result.violations).toEqual([]);
  expect(result.verdict).toBe('pass');
  expect(history.records.filter(({ topic }) => topic === 'payments').length).toBeGreaterThan(10);
});
