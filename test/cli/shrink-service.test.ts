import { expect, it } from 'vitest';
import { shrinkFailure } from '../../src/sweep/shrink/shrink-failure.ts';
import { numbersOf } from '../../src/trial/search/shrink/numbers.ts';
import { signatureOf } from '../../src/trial/search/shrink/signature.ts';
import { storyOf } from '../../src/trial/search/shrink/story.ts';

const step = (did, atMs, more) => ({
  is: 'service',
  did,
  atUs: atMs * 1000,
  machine: 'app1',
  ...more,
});
const faults = [
  { kind: 'pause', target: 'b1', atMs: 3_000, durationMs: 10 },
  { kind: 'crash', target: 'app1', atMs: 9_000, durationMs: 10 },
  { kind: 'pause', target: 'b2', atMs: 20_000, durationMs: 10 },
];
const crashed = [step('commit', 8_999), step('killed', 9_000, { fault: 'crash' })];
const paused = [step('commit', 2_999), step('fault', 3_000, { machine: 'b1' })];

/** Shrinks a failure with this story. `fails` stands in for each trial. */
async function shrunk(evidence, fails, mayCrash = false, fields = {}, more = {}) {
  const violation = {
    property: 'lost',
    about: { service: 'app', cause: 'dropped' },
    evidence,
    at: 15_000,
  };
  const resultOf = (plan, isFailed) => ({
    plan,
    signature: isFailed ? signatureOf(violation) : null,
    mayCrash,
    sent: [],
    atRisk: [],
    timing: { chaosAtMs: 0, brokeAtMs: 15_000 },
    record: {
      wallMs: 1,
      needsFault: more.needsFault,
      snapshots: plan.snapshots && isFailed !== 'with real starts',
      violations: isFailed ? [violation] : [],
      processes: [{ machine: 'app1' }],
      faults: plan.faults.map(({ atMs: at, target: machine }, id) => ({
        id,
        at,
        affected: [{ machine }],
        tookEffect: true,
      })),
    },
  });
  const tasks = [];
  const time = { leftMs: more.leftMs ?? Infinity };
  async function run({ plan, options, candidate }) {
    if (time.leftMs <= 0) throw new Error('the worker was killed');
    time.leftMs -= 10;
    tasks.push(candidate ? (candidate.isFinal ? 'final' : 'attempt') : 'examine');
    const start = resultOf(plan, fails(plan, options, candidate));
    return { record: start.record, start, chaosUs: 0 };
  }
  const limits = {
    runs: 50,
    wallMs: Infinity,
    interrupted: new AbortController().signal,
    onlyFaults: true,
    time,
  };
  const known = resultOf({ faults, phases: { chaosMs: 30_000 }, ...fields }, true);
  const subject = { plan: known.plan, locates: more.locates };
  const start = { ...known, isRecorded: more.isRecorded };
  const found = await shrinkFailure({ count: 1, run }, subject, limits, undefined, start);
  return { plan: found?.plan, isConfirmed: found?.isConfirmed, tasks };
}

const withAnyFault = (plan) => plan.faults.length > 0;
const afterCommit = {
  kind: 'crash',
  target: 'app1',
  when: { event: 'offset-commit-response', nth: 1 },
};

it('aims one crash at the request that the story names, in two trials', async () => {
  expect(await shrunk(crashed, withAnyFault)).toMatchObject({
    plan: { faults: [afterCommit], phases: { chaosMs: 2_000 } },
    tasks: ['final', 'attempt'],
  });
});

it('tries no plan without faults if a control has passed without them', async () => {
  const { tasks } = await shrunk(crashed, withAnyFault, false, {}, { needsFault: true });
  expect(tasks).toEqual(['final']);
});

it('tries a long plan without faults although a short one has passed', async () => {
  const fails = (plan) => plan.phases.chaosMs > 20_000;
  expect((await shrunk([step('commit', 1)], fails)).plan.faults).toEqual([]);
});

it('spends the time of one run on the likeliest plan, and returns it unconfirmed', async () => {
  const more = { leftMs: 10, locates: true };
  expect(await shrunk(crashed, withAnyFault, false, {}, more)).toMatchObject({
    plan: { faults: [afterCommit] },
    isConfirmed: false,
    tasks: ['attempt'],
  });
});

it('finds nothing to shrink if a recorded failure has been fixed since', async () => {
  const more = { isRecorded: true, locates: true };
  const { plan, tasks } = await shrunk(crashed, () => false, false, {}, more);
  expect([plan, tasks]).toEqual([undefined, ['attempt', 'attempt', 'attempt', 'examine']]);
});

it.each([
  [true, afterCommit],
  [false, { kind: 'pause', target: 'b1', atMs: 0 }],
])('adds a crash only to a scenario that has crashes: %s', async (mayCrash, fault) => {
  expect((await shrunk(paused, withAnyFault, mayCrash)).plan.faults).toMatchObject([fault]);
});

it('adds no producer to a plan that has none', () => {
  const plan = { workload: { producers: 0, consumers: 0, recordsPerSecond: 50 } };
  expect(numbersOf(plan).flatMap((change) => change(plan))).toEqual([]);
});

it('names the machine of a service in the summary of a plan', () => {
  expect(storyOf({ faults }, ['app1'])).toBe('crash app1 + pause a machine');
});

it('blames no fault for a failure that needs none', async () => {
  expect((await shrunk(crashed, () => true)).plan.faults).toEqual([]);
});

it('starts again if a plan fails only with the shortened wait', async () => {
  const { plan, tasks } = await shrunk(
    crashed,
    (one, { shortWait }) => shortWait || withAnyFault(one),
    false,
    {},
    { locates: true },
  );
  expect(plan.faults).toMatchObject([afterCommit]);
  expect(tasks.filter((task) => task === 'examine')).toHaveLength(2);
});

it('shrinks again with real starts if the smallest plan fails only with snapshots', async () => {
  const needsPause = (plan) => plan.faults.some(({ target }) => target === 'b1');
  const fails = (plan, _, candidate) => (candidate && plan.snapshots) || needsPause(plan);
  const { plan } = await shrunk(crashed, fails, false, { snapshots: true });
  expect([plan.snapshots, needsPause(plan)]).toEqual([false, true]);
  expect(plan.faults.length).toBeLessThan(faults.length);
});

it('saves the plan with real starts if its result came from real starts', async () => {
  const fails = (_plan, _options, candidate) => (candidate ? true : 'with real starts');
  expect((await shrunk(crashed, fails, false, { snapshots: true })).plan.snapshots).toBe(false);
});

it('refuses to shrink a failure that does not recur with real starts', async () => {
  const fails = (_plan, _options, candidate) => candidate !== undefined;
  await expect(shrunk(crashed, fails, false, { snapshots: true })).rejects.toThrow(
    'does not recur with real starts',
  );
});
