import { expect, it } from 'vitest';
import { withQuickCompiler } from '../../../src/processes/virtual/jvm-options.ts';
import { SimRandom } from '../../../src/sim/random.ts';
import { explorationPlan } from '../../../src/sweep/explore/plan.ts';
import { anyScenario } from '../../../src/sweep/systems.ts';
import { hasCauseOf } from '../../../src/sweep/trial/advised-trial.ts';
import { generatePlan } from '../../../src/trial/generate/plan.ts';
import { signatureOf } from '../../../src/trial/search/shrink/signature.ts';

const scenarioWith = (fields) =>
  anyScenario({
    name: 'java',
    description: 'A Java service.',
    topics: [{ name: 'orders' }],
    machines: { app: { command: ['java', 'App'] } },
    ...fields,
  });

const usesSnapshots = (fields, seed = '1') =>
  generatePlan(scenarioWith(fields), seed, new SimRandom(seed, 'plan/')).snapshots;

it('plans real starts for one seed in ten, unless the scenario decides', () => {
  const modes = (fields) => ['1', '9', '10', '20'].map((seed) => usesSnapshots(fields, seed));
  expect(modes({})).toEqual([true, true, false, false]);
  expect(modes({ snapshots: true })).toEqual([true, true, true, true]);
  expect(modes({ snapshots: false })).toEqual([false, false, false, false]);
});

it.each([
  { activities: { script: [{ kind: 'delete-topic', by: 'a1', topic: 'orders', atMs: 5 }] } },
  { workload: { producers: 1, script: [{ by: 'p1', topic: 'orders', key: 1, atMs: 5 }] } },
])('plans real starts if built-in clients act at set times: %j', (fields) => {
  expect(usesSnapshots({ ...fields, snapshots: true })).toBe(false);
});

it('explores with real starts, unless the scenario asks for snapshots', () => {
  const modeOf = (fields) => explorationPlan(scenarioWith(fields), '1', []).snapshots;
  expect([modeOf({}), modeOf({ snapshots: true })]).toEqual([false, true]);
});

it('skips the confirmation only if the same service and cause are already confirmed', () => {
  const loss = (service, cause) => ({
    property: 'flow-at-least-once',
    about: { service, cause },
    evidence: [{ is: 'service', did: 'commit' }],
  });
  const confirmed = [signatureOf(loss('app', 'committed-early'))];
  const losses = [loss('app', 'committed-early'), loss('app', 'skipped'), loss('other', 'skipped')];
  expect(losses.map((one) => hasCauseOf(one, confirmed))).toEqual([true, false, false]);
});

it.each([
  [['java', 'App'], {}, ['java', '-XX:TieredStopAtLevel=1', 'App']],
  [['java', '-Xint', 'App'], {}, ['java', '-Xint', 'App']],
  [['java', '@options'], {}, ['java', '@options']],
  [['java', 'App'], { JAVA_TOOL_OPTIONS: '-XX:-TieredCompilation' }, ['java', 'App']],
])('selects the quick compiler unless %j or %j selects one', (words, env, expected) => {
  expect(withQuickCompiler({ words, env }).words).toEqual(expected);
});
