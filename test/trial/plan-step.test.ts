/** What the first step of a trial decides. Nothing runs. */

import { expect, it } from 'vitest';
import { scenario } from '../../src/index.ts';
import { allAbilities, noAbilities } from '../../src/services/commands/abilities.ts';
import { plan } from '../../src/trial/steps/plan.ts';

const fields = {
  name: 'java',
  description: 'A Java service.',
  topics: [{ name: 'orders' }],
  machines: { app: { command: ['java', 'App'] } },
  load: [{ topic: 'orders', record: (n) => ({ value: `o${n}` }) }],
};
const given = scenario(fields);
const trace = { write() {} };
const inRealTime = { engine: { can: noAbilities } };

const courseOf = (seed, options = {}, needs = {}) =>
  plan({ scenario: given, seed, options: { engine: { can: allAbilities }, ...options } }, needs);

it('records everything at once in a sweep of real processes', () => {
  const advice = { traceIn: 'reports' };
  const optionsOf = (needs) => courseOf('2', {}, needs).start.options;
  expect(optionsOf({ isOfSweep: true, advice })).toMatchObject({
    brokerChecks: true,
    keepsTrace: true,
  });
  expect(optionsOf({ advice })).not.toHaveProperty('keepsTrace');
});

it('records source lines at once in a sweep, if the plan only crashes after each effect', () => {
  const simulated = scenario({ ...fields, machines: { app: { entry: import.meta.filename } } });
  const courseOf = (seed, options = {}, needs = {}) =>
    plan(
      { scenario: simulated, seed, options: { engine: { can: allAbilities }, ...options } },
      needs,
    );
  const recordsAll = (seed, options, isOfSweep = true) =>
    courseOf(seed, options, { isOfSweep }).recordsAll;
  expect(['1', '2', '3', '4', '10'].filter((seed) => recordsAll(seed))).toEqual(['1']);
  expect(courseOf('1', {}, { isOfSweep: true }).start.options.callSites).toBe(true);
  expect(recordsAll('1', {}, false)).toBe(false);
  expect(recordsAll('1', inRealTime)).toBe(false);
  expect(recordsAll('1', { plan: courseOf('1').generated })).toBe(false);
});

it('holds a trace back only if another run may be reported', () => {
  const tracesFirstRun = (seed, options) => {
    const { start, lateTrace } = courseOf(seed, { trace, ...options });
    expect([start.options.trace, lateTrace]).toContain(trace);
    return lateTrace === null;
  };
  expect(tracesFirstRun('1')).toBe(false);
  expect(tracesFirstRun('10')).toBe(true);
  expect(tracesFirstRun('1', { plan: courseOf('1').generated })).toBe(true);
  expect(tracesFirstRun('10', inRealTime)).toBe(false);
});

it('runs variants of a saved failure, unless the plan must run exactly', () => {
  const saved = courseOf('1').generated;
  const tries = (options, seed = '1') =>
    courseOf(seed, { plan: saved, ...options }, { locates: true }).triesSituation;
  expect([tries({ isRegression: true }), tries({ failedOn: 'arm64' })]).toEqual([true, true]);
  expect(tries({})).toBe(false);
  expect(tries({ isRegression: true, trace })).toBe(false);
  expect(tries({ isRegression: true }, '2')).toBe(false);
});
