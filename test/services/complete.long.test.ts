import { afterEach, expect, it, vi } from 'vitest';
import register from '../../examples/register/register-chaos.ts';
import { hunt, property, run, scenario, shrink, trial } from '../../src/index.ts';
import { runOnce } from '../../src/trial/once/once.ts';
import { gapsOf } from '../../src/trial/steps/gaps.ts';
import { base, billing, crashAfter, paid, script } from '../kafka-services/kit.ts';

afterEach(() => vi.unstubAllEnvs());

const machinesOf = (program) => ({ billing: { program, catchUpWithinMs: 20_000 } });
const checked = { ...base, machines: machinesOf(billing()), expect: paid(), acceptGaps: [] };
const unchecked = { ...checked, expect: [] };
const longLoad = [{ ...base.load[0], count: 500 }];

async function verdictAndGaps(given, options = {}) {
  const { result } = await trial(given, options);
  return [result.verdict, ...result.gaps.map(({ name }) => name)];
}

it('passes a correct service whose warnings are all allowed', async () => {
  const { result } = await trial({ ...checked, ...crashAfter('produce') });
  expect(result).toMatchObject({ verdict: 'pass', gaps: [], warnings: [{ class: 'allowed' }] });
});

it.each([
  ['loss-not-checked', unchecked],
  ['load-not-sent', { ...checked, load: longLoad }],
  [
    'fault-without-effect',
    {
      ...checked,
      ...script({ kind: 'crash', target: 'billing', when: { event: 'http-response' } }),
    },
  ],
])('changes only the verdict of a trial with the gap %s', async (name, given) => {
  const [before, after] = [await trial({ ...given, complete: false }), await trial(given)];
  expect(before.result.verdict).toBe('pass');
  expect(after.result).toMatchObject({
    verdict: 'inconclusive',
    digest: before.result.digest,
    warnings: before.result.warnings,
  });
  expect(after.plan).toEqual(before.plan);
  for (const acceptGaps of [[name], after.result.acceptGaps])
    expect(await verdictAndGaps({ ...given, acceptGaps })).toEqual(['pass', name]);
});

it('accepts the gap of one consumer, and not that of another', async () => {
  const reader = (groupId) => ({
    program: billing((_, { commit }) => commit().then(() => true), { groupId }),
  });
  const machines = { ...checked.machines, audit: reader('audit'), mail: reader('mail') };
  const given = { ...checked, machines, acceptGaps: ['outside-flows:audit'] };
  const { result } = await trial(given);
  expect(result.reason).toMatch(
    /^[^.]*\. outside-flows: .* mail .* acceptGaps: \['outside-flows:audit', 'outside-flows:mail'\]$/,
  );
  expect((await trial({ ...given, acceptGaps: result.acceptGaps })).result.verdict).toBe('pass');
});

it.each([
  ['apache.upgrade', { apache: { upgrade: 'roll-back' } }],
  ['hostPath', { hostPath: true }],
  ['fileSystem', { fileSystem: 'ext4', machines: {}, expect: [] }],
])('refuses %s in a trial that would ignore it', async (field, more) => {
  await expect(trial({ ...checked, ...more })).rejects.toThrow(`${field} has no effect, because`);
});

it.each(['los-not-checked', 'dead-lettered', 'apache-not-used'])(
  'rejects %s in acceptGaps',
  (name) => {
    expect(() => scenario({ ...checked, acceptGaps: [name] })).toThrow(
      new RegExp(`acceptGaps.0: expected name:subject .*loss-not-checked.*, not "${name}"`),
    );
  },
);

it("counts the exception of a scenario's own diagnostic as a gap", async () => {
  vi.stubEnv('ORDEAL_STRICT', '0');
  const own = property({ name: 'own', sentence: 'it holds', say: () => '', tier: 'diagnostic' });
  const given = { ...checked, checks: { properties: [own], checkers: [() => JSON.parse('')] } };
  expect((await trial(given, { complete: false })).result.verdict).toBe('pass');
  expect(await verdictAndGaps(given)).toEqual(['inconclusive', 'check-threw']);
});

it('reports a fault kind that --kafka cannot inject only if faults.random lists it', async () => {
  const faults = { random: { everyMs: 60_000, kinds: ['pause', 'bit-rot'] } };
  const done = await runOnce({
    scenario: scenario({ ...checked, faults }),
    seed: '1',
    options: {},
  });
  const without = (kind) => gapsOf({ ...done, measured: { apacheKafka: { notInjected: [kind] } } });
  expect(without('bit-rot')).toMatchObject([{ name: 'fault-without-effect' }]);
  expect(without('reconfigure')).toEqual([]);
});

it('finds a scripted fault without effect in a custom system', async () => {
  const given = { ...register, phases: { chaosMs: 3_000 } };
  const crash = { kind: 'crash', target: 'n1' };
  expect(await verdictAndGaps({ ...given, ...script(crash) })).toEqual(['pass']);
  expect(
    await verdictAndGaps({ ...given, ...script({ ...crash, target: 'previous target' }) }),
  ).toEqual(['inconclusive', 'fault-without-effect']);
});

it('shrinks a failure with a gap, and passes its regression after the fix', async () => {
  const commitsFirst = billing(async (record, { commit, sleep, send }) => {
    await commit();
    await sleep(20);
    await send('payments', record);
    return true;
  });
  const fixed = { ...checked, ...crashAfter('offset-commit', 10), load: longLoad };
  const { plan, result } = await shrink(
    { ...fixed, machines: machinesOf(commitsFirst) },
    { runs: 20 },
  );
  expect(result.verdict).toBe('fail');
  const passing = (await trial({ ...fixed, plan })).result;
  expect(passing.verdict).toBe('pass');
  expect((await trial({ ...fixed, plan, expect: [] })).result).toMatchObject({
    incomplete: true,
    regression: { held: passing.regression.held },
  });
});

it('makes run and hunt inconclusive on a gap, except with complete: false', async () => {
  expect(await run(unchecked, { seeds: 1 })).toMatchObject([{ incomplete: true }]);
  expect(await run(unchecked, { seeds: 1, complete: false })).toMatchObject([{ verdict: 'pass' }]);
  await expect(hunt(unchecked, { trials: 1 })).rejects.toThrow(/^seed .*loss-not-checked/);
  expect(await hunt(unchecked, { trials: 1, complete: false })).toBeNull();
  expect(await hunt(checked, { trials: 1 })).toBeNull();
});
