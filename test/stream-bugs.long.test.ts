// @slowest
import { expect, it } from 'vitest';
import count from '../scenarios/stream-count.ts';
import joins from '../scenarios/stream-joins.ts';
import average from '../scenarios/stream-windowed-average.ts';
import { swapped } from '../src/kafka-suite/bugs/historical-bug.ts';
import { historicalBugOf } from '../src/kafka-suite/bugs/registry.ts';
import { runTrial } from '../src/sweep/trial/steps.ts';

// The search of seeds 1 to 40 starts at one that is known to find the bug.
it.each([
  ['KAFKA-7192', 1],
  ['KAFKA-16017', 11],
  ['KAFKA-20685', 1],
])('finds %s within 40 trials', async (id, first) => {
  for (let tried = 0; tried < 40; tried++) {
    const seed = ((first - 1 + tried) % 40) + 1;
    const scenario = [count, joins, average][seed % 3];
    const { result } = await runTrial(scenario, String(seed), {
      clientRules: swapped(historicalBugOf(id).rules).clients,
    });
    if (result.verdict === 'pass') continue;
    expect(result.violations[0].property).toMatch(/^(aggregate|join)-result$/);
    expect((await runTrial(scenario, String(seed))).result.verdict).toBe('pass');
    return;
  }
  expect.fail('every trial passed');
});
