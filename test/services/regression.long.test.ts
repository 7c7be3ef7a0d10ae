import { expect, it } from 'vitest';
import { trial } from '../../src/index.ts';
import { regressionLines } from '../../src/report/services.ts';
import { base, billing, crashAfter, paid, run } from '../kafka-services/kit.ts';

const commitsFirst = (waitMs) =>
  billing(async (record, { commit, sleep, send }) => {
    await commit();
    await sleep(waitMs);
    await send('payments', record);
    return true;
  });

const { plan } = await run(commitsFirst(20), {
  ...crashAfter('offset-commit', 10),
  expect: paid(),
});

const regression = (program, more = {}) => ({
  ...base,
  machines: { billing: { program, catchUpWithinMs: 20_000 } },
  expect: paid(),
  plan: { ...plan, ...more },
});

it('fails in one trial while the code is unchanged', async () => {
  const { result } = await trial(regression(commitsFirst(20)));
  expect(regressionLines([result])).toBe('services: still fails\n');
});

it('still fails after an edit that moves the window, with a plan that replays', async () => {
  const edited = regression(commitsFirst(1));
  expect((await trial(edited, { plan })).result.verdict).toBe('pass');
  const found = await trial(edited);
  expect(found.result.violations[0].property).toBe('flow-at-least-once');
  expect((await trial(edited, { plan: found.plan })).result.digest).toBe(found.result.digest);
});

it('passes with the fix, and says how often the situation occurred', async () => {
  const { result } = await trial(regression(billing()));
  expect(regressionLines([result])).toBe(
    'services: passes: the situation occurred 4 times and held\n',
  );
});

it('is inconclusive if its trigger never comes', async () => {
  const faults = plan.faults.map((one) => ({
    ...one,
    when: { ...one.when, event: 'http-response' },
  }));
  expect((await trial(regression(billing(), { faults }))).result).toMatchObject({
    verdict: 'inconclusive',
    reason: expect.stringContaining('the situation no longer occurs'),
  });
});

it('is inconclusive if a further trial had its fault but could not be checked', async () => {
  let trials = 0;
  const checks = { checkers: [() => ++trials === 2 && JSON.parse('')] };
  expect((await trial({ ...regression(billing()), checks })).result.verdict).toBe('inconclusive');
});
