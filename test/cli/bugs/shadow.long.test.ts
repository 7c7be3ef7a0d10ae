import { expect, it } from 'vitest';
import { historicalBugs } from '../../../src/kafka-suite/bugs/registry.ts';
import { injectedRules, shadowRules } from '../../../src/sweep/trial/injected-bugs.ts';
import { runTrial } from '../../../src/sweep/trial/steps.ts';
import type { KafkaOptions } from '../../../src/trial/run/experiment.ts';
import { scenario } from '../../../src/trial/scenario/validate.ts';

const short = scenario({
  name: 'short',
  description: 'A leader is restarted under a little load.',
  workload: { producers: 1, consumers: 1, recordsPerSecond: 10 },
  phases: { warmUpMs: 2_000, chaosMs: 1_000, calmMs: 0 },
  faults: { script: [{ kind: 'restart', target: 'leader of orders-0', durationMs: 100 }] },
});

const digestOf = async (options: KafkaOptions) =>
  (await runTrial(short, '1', options)).result.digest;

it('shadow rules change no trial, and neither does a bug that changes no decision', async () => {
  const deciding = new Set<string>();
  const rules = shadowRules(
    short,
    historicalBugs.map(({ id }) => id),
    deciding,
  );
  const right = await digestOf({});
  expect(await digestOf(rules)).toBe(right);
  expect(deciding).toContain('KIP-996');
  expect(await digestOf(injectedRules('KIP-996'))).not.toBe(right);
  const silent = historicalBugs.filter(
    ({ id, rules }) => !deciding.has(id) && 'replication' in rules,
  );
  expect(silent.length).toBeGreaterThan(3);
  for (const { id } of silent) expect(await digestOf(injectedRules(id)), id).toBe(right);
});
