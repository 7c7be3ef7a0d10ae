/** The scenarios of Kafka's fixed bugs, without Java. `apache-kafka.sh bugs` runs them on Kafka. */

import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { runAnyTrial } from '../../../src/sweep/trial/any-trial.ts';
import { expectedOn } from '../../../src/trial/scenario/apache-versions.ts';
import type { Scenario } from '../../../src/trial/scenario/scenario.ts';

const script = readFileSync('test/runtimes/apache-kafka.sh', 'utf8');
const page = readFileSync('docs/kafka-findings.md', 'utf8');
const ids = readdirSync('scenarios/apache').flatMap(
  (name) => /^kafka-(\d+)\.ts$/.exec(name)?.[1] ?? [],
);
const load = async (id: string): Promise<Scenario> =>
  (await import(`../../../scenarios/apache/kafka-${id}.ts`)).default;

describe.each(ids)('KAFKA-%s', (id) => {
  it.each(['1', '2', '3'])('passes in the simulation with seed %s', async (seed) => {
    const { apache: _, ...simulated } = await load(id);
    const { result } = await runAnyTrial(simulated, seed, { strict: true });
    expect(result).toMatchObject({ verdict: 'pass', violations: [] });
  });

  it('has the same releases in the scenario, the script and the manual', async () => {
    const [, affected, fixed, property] = new RegExp(`^${id} (\\S+) (\\S+) ([\\w-]+)`, 'm').exec(
      script,
    )!;
    const { breaksOnApache } = await load(id);
    expect(expectedOn(affected!, breaksOnApache)).toBe(property);
    expect(expectedOn(fixed!, breaksOnApache)).toBeUndefined();
    expect(page).toMatch(new RegExp(`KAFKA-${id}.* ${affected} \\| ${fixed} `));
  });
});
