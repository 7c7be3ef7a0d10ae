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

const finding = async (id) => (await import(`../../../scenarios/apache/${id}.ts`)).default;

it.each([
  'abandoned-join',
  'converts-in-rebalance',
  'future-transaction',
  'misnumbered-records',
  'outdated-static-member',
])('violates what Apache Kafka does only with the rule %s', async (id) => {
  const scenario = await finding(id);
  expect((await resultOf(scenario, '1', null)).verdict).toBe('pass');
  const { violations } = await resultOf(scenario, '1', id);
  expect(violations.map(({ property }) => property)).toContain(scenario.breaksOnApache);
});

it('rolls no fetched offset back', async () => {
  expect((await resultOf(await finding('stale-offsets'), '1', null)).verdict).toBe('pass');
  const uncommitted = await finding('uncommitted-offsets');
  expect((await resultOf(uncommitted, '1', null)).verdict).toBe('pass');
  const { violations } = await resultOf(uncommitted, '1', 'uncommitted-offsets');
  expect(violations.map(({ property }) => property)).toContain('committed-offset-durable');
});
