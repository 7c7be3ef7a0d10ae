/** If a goal is missed, rebuild the corpus with `tools/corpus/main.ts`. */
import { expect, it } from 'vitest';
import { readCorpus, stockCorpus } from '../../src/sweep/hunt/corpus.ts';
import type { Plan } from '../../src/trial/scenario/plan.ts';
import { exceptions, goals } from '../../tools/corpus/goals.ts';
import { measure } from '../../tools/corpus/measure.ts';

/** A hunt of 40 trials runs these. */
const plans = readCorpus(stockCorpus, ['swarm']).slice(0, 30) as Plan[];
const mostTrials = 9;

function mayReach({ faults, activities = [] }: Plan, goal: string): boolean {
  const [sort, name] = goal.split(' ');
  if (sort === 'kind') return faults.some(({ kind }) => kind === name);
  return sort !== 'activity' || activities.some(({ kind }) => kind === name);
}

it('the stock corpus reaches every fault kind, activity and API that has no exception', async () => {
  let missed = goals;
  let trials = 0;
  for (const plan of plans) {
    if (!missed.some((goal) => mayReach(plan, goal))) continue;
    const { result, features } = await measure(plan);
    expect(result, `seed ${plan.seed}`).toMatchObject({ verdict: 'pass', violations: [] });
    for (const [reason, names] of Object.entries(exceptions))
      expect(
        names.filter((name) => name in features),
        `no longer true: ${reason}`,
      ).toEqual([]);
    missed = missed.filter((goal) => !(goal in features));
    if (++trials === mostTrials) break;
  }
  expect(missed).toEqual([]);
});
