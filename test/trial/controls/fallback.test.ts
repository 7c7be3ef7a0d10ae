import { expect, it } from 'vitest';
import { scenario } from '../../../src/index.ts';
import { withFallback } from '../../../src/trial/controls/fallback.ts';
import { environmentOf } from '../../../src/trial/scenario/environment.ts';
import { billing } from '../../processes/kit.ts';

const today = '2030-05-05';
let scenarios = 0;

/** Runs seeds of a new scenario in trials whose verdict `works` decides. */
function sweep(works, fields = {}) {
  const given = scenario(
    billing({ count: 2 }, { name: `case-${scenarios++}`, sharedFiles: undefined, ...fields }),
  );
  const runs = [];
  const run = async (ran, seed, { plan, trace }) => {
    const hasFault = plan?.faults.length !== 0;
    runs.push({ ...environmentOf(ran), trace });
    return {
      trial: { scenario: ran, system: {}, world: {}, checks: {}, running: {}, times: {} },
      experiment: { plan },
      facts: { unfinished: works({ ...ran, seed, hasFault }) ? null : 'broken' },
      measured: { faults: [{ tookEffect: hasFault }] },
    };
  };
  const settingsOf = async (seed, options = {}) =>
    environmentOf(
      (await withFallback({ scenario: given, seed, options: { today, ...options }, run })).trial
        .scenario,
    );
  return { runs, settingsOf };
}

it.each([
  [{ startDate: today }, (one) => one.startDate],
  [{ sharedFiles: true }, (one) => one.sharedFiles],
  [{ hostPath: true }, (one) => one.hostPath],
  [{ sharedFiles: true, startDate: today }, (one) => one.sharedFiles && one.startDate],
])('adds only the needed settings %j, and traces only that run', async (needed, works) => {
  const { runs, settingsOf } = sweep(works);
  expect(await settingsOf('1', { trace: {} })).toEqual(needed);
  expect(runs.filter(({ trace }) => trace)).toMatchObject([needed]);
});

it.each([
  ['passes', () => true, 0],
  ['fails only under faults', (one) => one.startDate || !one.hasFault, 1],
  ['always fails', () => false, 2],
  ['fails by chance', (one) => one.sharedFiles || one.seed === 'probe-4', 9],
])('adds nothing to a scenario that %s, and probes it only once', async (_, works, probes) => {
  const { runs, settingsOf } = sweep(works);
  expect([await settingsOf('1'), await settingsOf('2')]).toEqual([{}, {}]);
  expect(runs).toHaveLength(2 + probes);
});

it('keeps the result of a seed that works without faults, whichever seed ran before', async () => {
  const { settingsOf } = sweep(
    ({ startDate, seed, hasFault }) => startDate || seed === '2' || (seed === '3' && !hasFault),
  );
  expect(await settingsOf('1')).toEqual({ startDate: today });
  expect([await settingsOf('2'), await settingsOf('3')]).toEqual([{}, {}]);
});

it.each([
  ['a replay', {}, { plan: { faults: [] } }, undefined],
  ['a scenario that sets a field', { sharedFiles: false }, {}, undefined],
  ['a scenario that sets only fileSystem', { fileSystem: 'posix' }, {}, today],
  ['a trial in real time', {}, { isRealTime: true }, undefined],
  ['a regression', {}, { plan: { faults: [] }, isRegression: true }, today],
  ['an exploration', {}, { plan: { faults: [] }, isNewPlan: true }, today],
])('decides whether %s gets a date', async (_, fields, options, date) => {
  const { settingsOf } = sweep((one) => one.startDate, fields);
  expect((await settingsOf('1', options)).startDate).toBe(date);
});
