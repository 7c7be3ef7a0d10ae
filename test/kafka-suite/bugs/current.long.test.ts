import { expect, it } from 'vitest';
import restarted from '../../../scenarios/restarted-coordinator.ts';
import { runAnyTrial } from '../../../src/sweep/systems.ts';
import { injectedRules } from '../../../src/sweep/trial/injected-bugs.ts';

const resultOf = async (scenario, seed, id) =>
  (await runAnyTrial(scenario, seed, injectedRules(id))).result;

it.each([null, 'uncommitted-decision', 'leads-unregistered'])(
  'tears nothing with %s alone',
  async (id) => {
    expect((await resultOf(restarted, '1', id)).verdict).toBe('pass');
  },
);

it.each(['restarted-coordinator', 'current-kafka'])('tears a transaction with %s', async (id) => {
  const { violations } = await resultOf(restarted, '1', id);
  const { evidence } = violations.find(({ property }) => property === 'torn-transaction');
  const markers = evidence.flatMap(({ observation: one }) =>
    one ? `${one.partition} ${one.outcome} ${one.coordinatorEpoch}` : [],
  );
  expect([...new Set(markers)].sort()).toEqual([
    'orders-0 abort 1',
    'orders-1 abort 1',
    'orders-1 commit 0',
    'orders-2 abort 1',
    'orders-2 commit 0',
  ]);
});
