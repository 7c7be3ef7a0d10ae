/** The scenarios of Kafka's fixed bugs, without Java. `apache-kafka.sh bugs` runs them on Kafka. */

import { readdirSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import fixedBugs from '../../../scenarios/apache/fixed-bugs.json' with { type: 'json' };
import { runAnyTrial } from '../../../src/sweep/trial/any-trial.ts';
import { expectedOn } from '../../../src/trial/scenario/apache-versions.ts';
import type { Scenario } from '../../../src/trial/scenario/scenario.ts';

const load = async (id: string): Promise<Scenario> =>
  (await import(`../../../scenarios/apache/kafka-${id}.ts`)).default;

it('has a record for each scenario of a fixed bug', () => {
  const files = readdirSync('scenarios/apache').filter((name) => name.startsWith('kafka-'));
  expect(fixedBugs.map(({ id }) => `kafka-${id}.ts`).sort()).toEqual(files.sort());
});

describe.each(fixedBugs)('KAFKA-$id', ({ id, affected, fixed, property }) => {
  it.each(['1', '2', '3'])('passes in the simulation with seed %s', async (seed) => {
    const { apache: _, ...simulated } = await load(id);
    const { result } = await runAnyTrial(simulated, seed, { strict: true });
    expect(result).toMatchObject({ verdict: 'pass', violations: [] });
  });

  it('expects its violation on the affected release, and not on the fixed one', async () => {
    const { breaksOnApache } = await load(id);
    expect(expectedOn(affected, breaksOnApache)).toBe(property);
    expect(expectedOn(fixed, breaksOnApache)).toBeUndefined();
  });
});
