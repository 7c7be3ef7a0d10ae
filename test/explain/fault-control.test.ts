import { describe, expect, it } from 'vitest';
import { testedByControls } from '../../src/explain/fault-control.ts';
import { neededAmong } from '../../src/explain/needed-fault.ts';
import { fixFor } from '../../src/report/fix-guide.ts';

const faultAt = (kind, fromUs, machine = 'billing') => ({
  kind,
  machines: [machine],
  fromUs,
  toUs: fromUs + 500,
});
const step = (did, atUs, more = {}) => ({ is: 'service', did, atUs, machine: 'billing', ...more });
const holder = {
  machine: 'billing',
  incarnation: 1,
  sigtermUs: null,
  wasKilled: true,
  end: { atUs: 5_000, code: null },
};

/** The record is lost exactly if the control keeps the fault at `needsUs`. */
async function tested(about, evidence, { faults, needsUs, answer, synced = 'recurs' }) {
  const scene = {
    sourceRoot: null,
    processes: { all: [holder], on: () => [holder] },
    disturbances: (fromUs, toUs) =>
      faults.filter((one) => one.fromUs <= toUs && one.toUs >= fromUs),
  };
  const controls = {
    withoutFaults: async (fromUs) => answer ?? (fromUs > needsUs ? 'recurs' : 'passes'),
    withSyncedDisks: async () => synced,
  };
  const given = { id: 'o1', release: 'commit', state: 'in-memory', ...about };
  const violation = { property: 'flow-at-least-once', at: 5, about: given, evidence };
  const result = await testedByControls(violation, { scene, controls, faults });
  const shown = result.evidence.map(
    ({ did, kind, isCause, isNeeded }) =>
      `${kind ?? did}${isCause ? '*' : ''}${isNeeded ? '!' : ''}`,
  );
  const { cause, state, endedBy } = result.about;
  return { cause, state, endedBy, steps: shown.join(' '), fix: fixFor(result) };
}

const [error, crash] = [faultAt('fatal-error', 2_000), faultAt('crash', 5_000)];
const killed = step('killed', 5_000);

describe('a cause of instrumented code', () => {
  const about = { cause: 'commit-before-output', endedBy: 'crash' };
  const steps = [step('commit', 4_000, { isCause: true }), killed];

  it.each([
    [
      'stands if the control delivers the record',
      { needsUs: 5_000 },
      'commit-before-output',
      'commit* killed',
    ],
    ['is withdrawn if the record is lost without faults', { needsUs: -1 }, 'dropped', 'commit'],
    [
      'is withdrawn if an earlier fault loses the record',
      { needsUs: 2_000 },
      'dropped',
      'fatal-error! commit',
    ],
    ['is withdrawn if the control ends early', { answer: 'unknown' }, 'dropped', 'commit killed'],
  ])('%s', async (_, control, cause, shown) => {
    const found = await tested(about, steps, { faults: [error, crash], ...control });
    expect(found).toMatchObject({ cause, steps: shown });
    expect([found.endedBy, found.fix]).toEqual(
      cause === 'dropped' ? [undefined, undefined] : ['crash', 'Commit order'],
    );
  });
});

describe('a real process that committed and ended', () => {
  const commit = step('commit', 4_000, { releasedBy: 1 });
  const proven = { cause: 'ended-before-output', endedBy: 'crash', fix: 'Commit order' };

  it('gets no link before a control has confirmed the cause', () => {
    const about = { cause: 'ended-before-output', release: 'commit', isUntested: true };
    expect(fixFor({ property: 'flow-at-least-once', about, evidence: [] })).toBeUndefined();
  });

  it.each([
    ['shows', [commit, killed], 'commit* killed'],
    ['does not show', [commit], 'commit* killed!'],
  ])(
    'gets its crash as the cause of the loss if the history %s that crash',
    async (_, steps, shown) => {
      const control = { faults: [error, crash], needsUs: 5_000 };
      expect(await tested({ cause: 'dropped' }, steps, control)).toMatchObject({
        ...proven,
        steps: shown,
      });
    },
  );

  it('is not blamed for an early commit if an earlier error had lost the record', async () => {
    const about = { cause: 'ended-before-output', endedBy: 'crash', isUntested: true };
    expect(
      await tested(about, [commit, killed], { faults: [error, crash], needsUs: 2_000 }),
    ).toMatchObject({ cause: 'dropped', steps: 'fatal-error! commit', fix: undefined });
  });

  it.each([
    ['gave up', 2_000, 'call-failed', 'fault commit', 'Ignored errors'],
    ['would have retried', 5_000, 'ended-before-output', 'fault commit* killed!', 'Commit order'],
  ])(
    'blames a failed request or the crash after it: the process %s',
    async (_, needsUs, cause, steps, fix) => {
      const [about, told] = [{ cause: 'call-failed' }, [step('fault', 2_000), commit]];
      const found = await tested(about, told, { faults: [error, crash], needsUs });
      expect(found).toMatchObject({ cause, steps, fix });
    },
  );

  it.each([
    ['still open', 'uncommitted', {}],
    ['rolled back', 'in-memory', { isAfterRollback: true }],
  ])(
    'says of a transaction that was %s at the crash that the record was %s',
    async (_, state, note) => {
      const about = { cause: 'dropped', state: 'uncommitted' };
      const found = await tested(about, [{ ...commit, ...note }, killed], {
        faults: [crash],
        needsUs: 5_000,
      });
      expect(found).toMatchObject({ cause: 'ended-before-output', state });
    },
  );

  it.each([
    ['a spool', 'passes', 'unsynced-file', 'unsynced', 'emit* commit killed write-lost'],
    ['a log', 'recurs', 'ended-before-output', 'in-memory', 'emit commit* killed'],
  ])('lost power with the record in %s', async (_, synced, cause, state, shown) => {
    const file = { to: '/data/file' };
    const steps = [step('emit', 3_000, file), commit, killed, step('write-lost', 5_000, file)];
    const control = { faults: [faultAt('power-loss', 5_000)], needsUs: 5_000, synced };
    expect(await tested({ cause: 'dropped', state: 'unsynced' }, steps, control)).toMatchObject({
      cause,
      state,
      endedBy: 'power-loss',
      steps: shown,
    });
  });
});

it('finds each of 32 faults, wherever the first guess is', async () => {
  const faults = Array.from({ length: 32 }, (_, at) => faultAt('crash', 1_000 * (at + 1)));
  for (const needed of faults)
    for (const decidedUs of [0, 16_000, 99_000]) {
      const withoutFaults = async (fromUs) => (fromUs > needed.fromUs ? 'recurs' : 'passes');
      expect(await neededAmong(faults, decidedUs, { withoutFaults })).toEqual([needed]);
    }
});
