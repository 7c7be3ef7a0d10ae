import { expect, it } from 'vitest';
import { trial } from '../../src/index.ts';
import { billing, phases } from './kit.ts';

const given = (BUG) => ({
  ...billing({ env: { BUG, SESSION_MS: '600000' }, realTime: true }),
  phases: { ...phases, chaosMs: 20_000 },
  faults: { service: {} },
});

// The session timeout outlasts the trial, so the group goes on only if dead members are removed.
it('crashes a real process after each of its writes in the first seed', async () => {
  const [correct, buggy] = [await trial(given('')), await trial(given('1'))];
  expect(correct.result).toMatchObject({
    verdict: 'pass',
    standIns: [{ name: 'session timeout' }],
  });
  const crashed = correct.result.effects.filter(({ faults }) => faults.includes('crash-after'));
  expect(crashed.map(({ operation }) => operation.split(' ')[0]).sort()).toEqual([
    'OffsetCommit',
    'Produce',
  ]);
  expect(buggy.result.violations).toMatchObject([{ property: 'flow-at-least-once' }]);
});
