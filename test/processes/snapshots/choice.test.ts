import { expect, it } from 'vitest';
import { withQuickCompiler } from '../../../src/processes/virtual/jvm-options.ts';
import { allAbilities, noAbilities } from '../../../src/services/commands/abilities.ts';
import { explorationPlan } from '../../../src/sweep/explore/plan.ts';
import { anyScenario } from '../../../src/sweep/systems.ts';
import { planOfSeed } from '../../../src/trial/generate/plan.ts';
import { settingWarnings } from '../../../src/trial/once/setting-warnings.ts';
import { configured } from '../../../src/trial/scenario/plan.ts';
import { signatureOf } from '../../../src/trial/search/shrink/signature.ts';
import { confirms, isConfirmed } from '../../../src/trial/steps/confirm.ts';

const scenarioWith = (fields) =>
  anyScenario({
    name: 'java',
    description: 'A Java service.',
    topics: [{ name: 'orders' }],
    machines: { app: { command: ['java', 'App'] } },
    ...fields,
  });

const usesSnapshots = (fields, seed = '1') => planOfSeed(scenarioWith(fields), seed).snapshots;

it('plans real starts for one seed in ten, unless the scenario decides', () => {
  const modes = (fields) => ['1', '9', '10', '20'].map((seed) => usesSnapshots(fields, seed));
  expect(modes({})).toEqual([true, true, false, false]);
  expect(modes({ snapshots: true })).toEqual([true, true, true, true]);
  expect(modes({ snapshots: false })).toEqual([false, false, false, false]);
});

const script = [{ by: 'p1', topic: 'orders', key: 1, atMs: 5 }];
const deletion = { kind: 'delete-topic', by: 'a1', topic: 'orders', atMs: 5 };
const onHost = { app: { command: ['java', 'App'], hostFiles: true } };

it.each([
  ['activities and workload.script', { activities: { script: [deletion] } }, allAbilities],
  ['activities and workload.script', { workload: { producers: 1, script } }, allAbilities],
  ['ran in real time', {}, noAbilities],
  ['a service that shares files', { sharedFiles: true }, allAbilities],
  ["or uses the host's", { machines: onHost }, allAbilities],
])('starts for real, even with an edited plan: %s (%#)', (why, fields, can) => {
  const given = scenarioWith({ ...fields, snapshots: true });
  const plan = planOfSeed(given, '1', { engine: { can } });
  expect(plan.snapshots).toBe(false);
  expect(configured(given, { ...plan, snapshots: true }, can).snapshots).toBe(false);
  const experiment = { given, scenario: given, plan, commands: { can } };
  expect(settingWarnings(experiment, {})).toMatchObject([
    { subject: 'snapshots', class: 'advice', message: expect.stringContaining(why) },
  ]);
});

it('does not warn of real starts if the scenario has not asked for snapshots', () => {
  const given = scenarioWith({ sharedFiles: true });
  expect(settingWarnings({ given, scenario: given, plan: planOfSeed(given, '1') }, {})).toEqual([]);
});

const faults = [1_000, 2_000].map((at) => ({ at, tookEffect: true }));
const failsBy = (property, at, service = 'app') => ({
  verdict: 'fail',
  faults,
  violations: [{ property, at, about: { service }, evidence: [] }],
});

it.each([
  ['the same failure', true, failsBy('service-runs', 1_600)],
  ['the same failure after another fault', true, failsBy('service-runs', 2_500)],
  ['the failure of another service', false, failsBy('service-runs', 1_500, 'other')],
  ['another violated property', false, failsBy('service-stops', 1_500)],
  ['a pass', false, { verdict: 'pass', faults, violations: [] }],
])('decides whether %s with real starts is a confirmation: %s', (_, expected, real) => {
  expect(confirms(failsBy('service-runs', 1_500), real)).toBe(expected);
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
  expect(losses.map((one) => isConfirmed(one, confirmed))).toEqual([true, false, false]);
});

it.each([
  [['java', 'App'], {}, ['java', '-XX:TieredStopAtLevel=1', 'App']],
  [['java', '-Xint', 'App'], {}, ['java', '-Xint', 'App']],
  [['java', '@options'], {}, ['java', '@options']],
  [['java', 'App'], { JAVA_TOOL_OPTIONS: '-XX:-TieredCompilation' }, ['java', 'App']],
])('selects the quick compiler unless %j or %j selects one', (words, env, expected) => {
  expect(withQuickCompiler({ words, env }).words).toEqual(expected);
});
