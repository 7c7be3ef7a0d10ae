import { expect, it } from 'vitest';
import { Exploration, outcomeOf } from '../../../src/services/explore/exploration.ts';

const reached = (operation, hits) => ({
  ...{ service: 'app', source: null, servers: ['app'], hits, firstMs: 0, lastMs: 1_000 },
  point: { effect: 'file-write', operation, file: '', code: '', occurrence: 1 },
});

/**
 * A service with a line that runs only after a crash, and one that runs only at its first start.
 */
function explored(breaks) {
  const survey = (recoveries) => ({
    points: [reached('work', 100), reached('recover', recoveries), reached('install', 0)],
    sessionMs: {},
  });
  const exploration = new Exploration(survey(0), { index: 1, count: 1 });
  const tried = [];
  for (const round of exploration.rounds()) {
    for (const experiment of round) {
      const name = experiment.faults
        .map(({ action, point }) => `${action} ${point.operation}`)
        .join(', ');
      tried.push([name, exploration.hasVisitedAll]);
      const faults = experiment.faults.map((_, id) => ({ id, tookEffect: true }));
      const result = { verdict: name === breaks ? 'fail' : 'pass', faults };
      exploration.learn({ experiment, result, survey: survey(name.startsWith('crash') ? 1 : 0) });
    }
  }
  return { tried, cells: exploration.rows.map(({ cells }) => Object.values(cells)) };
}

it('visits recovery code with a second fault before it counts as complete', () => {
  const pair = 'crash-after work, crash-before recover';
  const { tried, cells } = explored(pair);
  expect(tried.filter(([name]) => name === pair)).toEqual([[pair, false]]);
  expect(cells).toEqual([
    ['held', 'held', 'held'],
    ['held', 'held', 'broke in a pair'],
    ['not reached', 'not reached', 'not reached'],
  ]);
});

it('pairs all faults that held, and none that broke', () => {
  const names = explored('fatal-error work').tried.map(([name]) => name);
  const pairs = new Set(names.filter((name) => /,.*work$/.test(name)));
  expect(pairs.size).toBe(4);
  expect([...pairs].join()).not.toContain('fatal-error');
});

it.each([
  ['pass', 'not reached'],
  ['inconclusive', 'inconclusive'],
])('counts the verdict %s before the second fault as %s', (verdict, outcome) => {
  const faults = [true, false].map((tookEffect, id) => ({ id, tookEffect }));
  const experiment = { kind: 'pair', faults };
  expect(outcomeOf({ experiment, result: { verdict, faults }, survey: {} })).toBe(outcome);
});
