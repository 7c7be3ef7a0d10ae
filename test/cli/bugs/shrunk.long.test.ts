import { afterAll, expect, it } from 'vitest';
import { describe as describeScenario } from '../../../src/sweep/workers/describe.ts';
import { Workers } from '../../../src/sweep/workers/workers.ts';
import { parsePlan } from '../../../src/trial/scenario/plan.ts';
import { Shrinker } from '../../../tools/bugs/shrunk.ts';
import { ScenarioFolder } from '../scenario-folder.ts';

const folder = new ScenarioFolder();
const workers = new Workers(1);
afterAll(() => {
  workers.end();
  folder.remove();
});

it('a failure of the catalogue is shrunk under its rules, and its smallest plan is kept', async () => {
  const scenario = await describeScenario(workers, folder.file('unhealed.ts'));
  const shrinker = new Shrinker(workers, folder.file('catalogue'), new AbortController().signal);
  const broken = { id: 'KIP-101', scenario, seed: '1', plan: null, bug: 'KIP-101' };
  const shrunk = await shrinker.shrink(broken);
  expect(shrunk).toMatchObject({ property: 'converges', faults: { before: 1, after: 1 } });
  expect(shrunk!.again).toMatch(/ --seed 1 --plan \S+KIP-101\.json --bug KIP-101$/);
  const plan = parsePlan(folder.read('catalogue/KIP-101.json'), 'KIP-101');
  expect(plan.faults).toMatchObject([{ kind: 'crash' }]);
});
