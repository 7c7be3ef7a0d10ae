/**
 * Pins what a few seeds do, event by event. A change that is meant to change behaviour renews the
 * file by `npx vitest run test/golden -u`; any other difference is a loss of determinism.
 */
import { describe, expect, it } from 'vitest';
import acksOne from '../../scenarios/acks-one-loses-writes.ts';
import chaos from '../../scenarios/chaos.ts';
import leaderCrash from '../../scenarios/leader-crash.ts';
import powerLoss from '../../scenarios/power-loss.ts';
import { runTrial } from '../../src/sweep/trial/steps.ts';

describe('golden digests', () => {
  it('are those of the file', async () => {
    const digests: Record<string, string> = {};
    for (const scenario of [chaos, leaderCrash, powerLoss]) {
      for (const seed of ['1', '2']) {
        const { result } = await runTrial(scenario, seed);
        digests[`${scenario.name} ${seed}`] = `${result.digest}, ${result.events} events`;
      }
    }
    await expect(`${JSON.stringify(digests, null, 2)}\n`).toMatchFileSnapshot('digests.json');
  });

  it('include that of an expected violation', async () => {
    const { result } = await runTrial(acksOne, '1');
    expect(result.digest).toMatchInlineSnapshot(`"9f43aa5cbcb6e192"`);
  });
});
