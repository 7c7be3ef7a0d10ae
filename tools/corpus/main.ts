/**
 * Rebuilds the stock corpus from its own plans and from new seeds of `swarm`:
 *
 *     deno run -A tools/corpus/main.ts [--from 1] [--seeds 1500] [--trials 40] [--keep 80]
 *
 * Generates the plans of `--seeds` seeds, runs the `--trials` most promising ones, and keeps the
 * best `--keep` passing plans. An interrupted run resumes from `reports/corpus`; delete that
 * directory after a change to `src`. Exits with 1 if a plan does not pass or a goal is not reached.
 */
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { readCorpus, stockCorpus, writeCorpus } from '../../src/sweep/hunt/corpus.ts';
import type { Plan } from '../../src/trial/scenario/plan.ts';
import { planOfSeed, preselect } from './candidates.ts';
import { goals } from './goals.ts';
import { type Measurement, measureOnce } from './measure.ts';
import { orderPlans } from './order.ts';

const cache = join(import.meta.dirname, '../../reports/corpus');
const { values } = parseArgs({
  options: {
    from: { type: 'string', default: '1' },
    seeds: { type: 'string', default: '1500' },
    trials: { type: 'string', default: '40' },
    keep: { type: 'string', default: '80' },
  },
});
for (const [name, value] of Object.entries(values))
  if (!/^\d+$/.test(value)) throw new Error(`--${name}: expected a whole number, got "${value}"`);

const generated = Array.from({ length: Number(values.seeds) }, (_, index) =>
  planOfSeed(Number(values.from) + index),
);
const candidates = [
  ...(readCorpus(stockCorpus, ['swarm']) as Plan[]),
  ...preselect(generated, Number(values.trials)),
];
const distinct = new Map(candidates.map((plan) => [JSON.stringify(plan), plan]));

const passing: Measurement[] = [];
for (const plan of distinct.values()) {
  const measurement = await measureOnce(plan, cache);
  const { result, cpuMs } = measurement;
  console.log(`seed ${plan.seed}: ${result.verdict}, ${result.events} events, ${cpuMs} ms of CPU`);
  if (result.verdict === 'pass') passing.push(measurement);
  else process.exitCode = 1;
}

const plans = orderPlans(passing).slice(0, Number(values.keep));
const kept = passing.filter(({ plan }) => plans.includes(plan));
const missed = goals.filter((goal) => !kept.some(({ features }) => goal in features));
const problem =
  missed.length > 0 ? `no plan reaches ${missed.join(', ')}` : writeCorpus(stockCorpus, plans);
if (problem === null) console.log(`Kept ${plans.length} of ${distinct.size} plans.`);
else {
  console.error(`The corpus is unchanged: ${problem}`);
  process.exitCode = 1;
}
