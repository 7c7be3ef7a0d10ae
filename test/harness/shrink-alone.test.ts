import { expect, it } from 'vitest';
import { lastAlone } from '../../src/harness/search/shrink/alone.ts';

it('does not copy a fault for each of its turns when it shrinks a plan', async () => {
  const faults = [0, 1, 2, 3, 4].map((id) => ({ kind: 'crash', target: `m${id}`, atMs: id }));
  const turnOf = (id) => ({ id, at: id, affected: [{ machine: `m${id}` }] });
  const result = { faults: [0, 1, 2, 3, 4, 4, 4, 4].map(turnOf) };
  const tried = [];
  const attempts = { first: async (plans) => tried.push(...plans) && null };
  await lastAlone({ plan: { faults }, result, chaosAtMs: 0, brokeAtMs: 10 }, attempts);
  const targets = new Set(tried.map((plan) => plan.faults.map(({ target }) => target).join()));
  expect([...targets]).toEqual(['m2,m3,m4']);
});
