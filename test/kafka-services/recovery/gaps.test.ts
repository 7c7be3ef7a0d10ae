/** The rules that keep a wait from blaming a service which may be right. */

import { describe, expect, it } from 'vitest';
import { lanesOfRoutes } from '../../../src/dependencies/http/route-lanes.ts';
import { mockDependencyTrial } from '../../../src/index.ts';
import { isRegular, noteResumed } from '../../../src/services/recovery/destinations.ts';
import { largestBatchIn } from '../../../src/services/recovery/lane.ts';
import { noteUndecidedRoutes } from '../../../src/services/recovery/undecided.ts';
import { flowLane, input, range, served, us } from './kit.ts';

/** `faults` are pairs of a beginning and an end. An incarnation stands for its process. */
function contextWith(faults, requests = []) {
  const all = faults.map(([from, to]) => ({ fromUs: us(from), toUs: us(to) }));
  return mockDependencyTrial({
    context: {
      now: () => us(1_000),
      disturbances: (fromUs, toUs) => all.filter((one) => one.fromUs <= toUs && one.toUs >= fromUs),
      processes: { of: ({ incarnation }) => incarnation, on: () => [{ service: 'billing' }] },
      effects: { of: () => requests },
    },
  }).context;
}
const rulesOf = ({ findings }) => findings.warnings.all.map(({ rule }) => rule);

describe('the largest batch of a lane', () => {
  const batch = (ats, flushAt) => ats.map((at) => input(at, flushAt));

  it.each([
    ['is none if each input is served at once', served(range(0, 30)), false, 0],
    ['has the inputs that come over 10 s after its first', batch(range(0, 25), 60), false, 15],
    ['leaves out a backlog', batch(Array(100).fill(0), 40), false, 0],
    ['leaves out the inputs of a slow start-up', batch(range(0, 9), 9), false, 0],
    ['includes a quick batch once the inputs have dried up', batch(range(0, 3), 3), true, 4],
  ])('%s', (_, inputs, countsQuick, size) => {
    expect(largestBatchIn(flowLane(inputs), countsQuick)).toBe(size);
  });
});

describe('a route with a fault at 10 s', () => {
  /** `responseTo` gets the second of a request, and returns the instance and its status. */
  function checked(responseTo, faults = [[10, 11]]) {
    const requests = range(0, 40).map((at) => {
      const [machine, status] = responseTo(at);
      return {
        atUs: us(at),
        machine,
        load: 0,
        method: 'GET',
        url: 'http://billing/a',
        response: { status },
      };
    });
    const context = contextWith(faults, requests);
    const lanes = lanesOfRoutes(context);
    noteUndecidedRoutes(context, lanes);
    return { lanes: lanes.map(({ name }) => name), rules: rulesOf(context) };
  }
  const inTurn = (at) => `billing${(at % 2) + 1}`;
  const gap = ['recovery-not-checked'];

  it('must work on each instance that has shared it', () => {
    expect(checked((at) => [inTurn(at), 200]).lanes).toEqual([
      'GET /a on billing1',
      'GET /a on billing2',
    ]);
  });

  it('may move to a standby', () => {
    const leaderAt = (at) => (at < 10 ? 'billing1' : 'billing2');
    expect(checked((at) => [inTurn(at), inTurn(at) === leaderAt(at) ? 200 : 503]).lanes).toEqual([
      'GET /a on billing',
    ]);
  });

  it.each([
    ['rejects every request since', (at) => ['billing', at > 10 ? 401 : 200], gap],
    ['rejects every second request', (at) => ['billing', at % 2 ? 401 : 200], []],
    ['rejected requests from the start', () => ['billing', 401], []],
    ['fails until its load ends', (at) => ['billing', at > 10 ? 503 : 200], gap],
    ['fails its last three requests', (at) => ['billing', at > 37 ? 503 : 200], []],
  ])('that %s', (_, responseTo, rules) => {
    expect(checked(responseTo).rules).toEqual(rules);
  });

  it('is a gap if a fault at the very start keeps one instance down', () => {
    expect(checked((at) => [inTurn(at), at % 2 ? 503 : 200], [[0, 1]]).rules).toEqual(gap);
  });
});

describe('a destination', () => {
  const writesAt = (ats, incarnation = 1) => ats.map((at) => ({ atUs: us(at), incarnation }));

  it.each([
    ['the load caused a write before the first fault', writesAt([2]), true],
    ['it was written once at start-up', writesAt([0]), false],
    ['a process wrote in three different seconds between faults', writesAt([21, 22, 23]), true],
    ['three processes wrote once each', [1, 2, 3].flatMap((n) => writesAt([20 + n], n)), false],
    ['it was written only during a fault', writesAt([11, 12, 13]), false],
  ])('if %s', (_, writes, expected) => {
    expect(isRegular(contextWith([[10, 20]]), writes, us(1))).toBe(expected);
  });

  const gap = ['recovery-not-checked'];

  it.each([
    ['stays silent', [1], [], 'a', []],
    ['resumes before the next fault', [1], [150], 'b', []],
    ['gets new writes only after the next fault', [1], [210], 'b', gap],
    ['gets the same write once from each process', [1], [210], 'a', ['once-per-process']],
    ['gets a backlog of equal writes from the next process', [1], range(210, 230), 'a', gap],
    ['got an equal write twice without a fault', [1, 2], [210], 'a', gap],
  ])('that was given up at 130 s, and %s', (_, first, later, text, rules) => {
    const context = contextWith([[200, 201]]);
    const writes = [...writesAt(first), ...writesAt(later, 2)];
    const texts = [...first.map(() => 'a'), ...later.map(() => text)];
    noteResumed(context, { name: 'payments', service: 'billing', writes, texts }, us(130));
    expect(rulesOf(context)).toEqual(rules);
  });
});
