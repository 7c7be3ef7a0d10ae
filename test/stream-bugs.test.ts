import { expect, it } from 'vitest';
import count from '../scenarios/stream-count.ts';
import joins from '../scenarios/stream-joins.ts';
import average from '../scenarios/stream-windowed-average.ts';
import { swapped } from '../src/kafka-suite/bugs/exhibit.ts';
import { exhibitOf } from '../src/kafka-suite/bugs/registry.ts';
import { runTrial } from '../src/kafka-suite/run/trial.ts';

it.each(['KAFKA-7192', 'KAFKA-16017', 'KAFKA-20685'])('finds %s within 40 trials', async (id) => {
  for (let seed = 1; seed <= 40; seed++) {
    const scenario = [count, joins, average][seed % 3];
    const { result } = await runTrial(scenario, String(seed), {
      clientRules: swapped(exhibitOf(id).rules).clients,
    });
    if (result.verdict === 'pass') continue;
    expect(result.violations[0].property).toMatch(/^(aggregate|join)-result$/);
    expect((await runTrial(scenario, String(seed))).result.verdict).toBe('pass');
    return;
  }
  expect.fail('every trial passed');
});
