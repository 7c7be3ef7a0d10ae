import { afterEach, expect, it, vi } from 'vitest';
import register from '../../examples/register/register-chaos.ts';
import { hunt, property, run, scenario, shrink, trial } from '../../src/index.ts';
import { gapsOf } from '../../src/trial/run/gaps.ts';
import { runOnce } from '../../src/trial/run/trial.ts';
import { base, billing, crashAfter, paid, script } from '../kafka-services/kit.ts';
import { billing as realBilling } from '../processes/kit.ts';

afterEach(() => vi.unstubAllEnvs());

const machinesOf = (program) => ({ billing: { program, catchUpWithinMs: 20_000 } });
const checked = { ...base, machines: machinesOf(billing()), expect: paid() };
const unchecked = { ...checked, expect: [] };
const longLoad = [{ ...base.load[0], count: 500 }];

async function verdictAndGaps(given, options = {}) {
  const { result } = await trial(given, { complete: true, ...options });
  return [result.verdict, ...result.gaps.map(({ name }) => name)];
}

it('passes a correct service whose warnings are all allowed', async () => {
  const { result } = await trial({ ...checked, ...crashAfter('produce'), complete: true });
  expect(result).toMatchObject({ verdict: 'pass', gaps: [], warnings: [{ class: 'allowed' }] });
});

it.each([
  ['loss-not-checked', unchecked],
  ['load-not-sent', { ...checked, load: longLoad }],
  ['apache-not-used', { ...checked, apache: { upgrade: 'roll-back' } }],
  [
    'fault-without-effect',
    {
      ...checked,
      ...script({ kind: 'crash', target: 'billing', when: { seen: 'http-response' } }),
    },
  ],
])('changes only the verdict of a trial with the gap %s', async (name, given) => {
  const [before, after] = [await trial(given), await trial({ ...given, complete: true })];
  expect(before.result.verdict).toBe('pass');
  expect(after.result).toMatchObject({
    verdict: 'inconclusive',
    digest: before.result.digest,
    warnings: before.result.warnings,
  });
  expect(after.plan).toEqual(before.plan);
  expect(await verdictAndGaps({ ...given, acceptGaps: [name] }, { plan: before.plan })).toEqual([
    'pass',
    name,
  ]);
});

it.each(['los-not-checked', 'dead-lettered'])('rejects %s in acceptGaps', (name) => {
  expect(() => scenario({ ...checked, acceptGaps: [name] })).toThrow(
    new RegExp(`acceptGaps.0: expected the name of a gap .*loss-not-checked.*, not "${name}"`),
  );
});

it('counts real time as a gap unless the scenario asks for it', async () => {
  vi.stubEnv('ORDEAL_REAL_TIME', '1');
  expect(await verdictAndGaps(realBilling({}))).toEqual(['inconclusive', 'real-time-fallback']);
  expect(await verdictAndGaps(realBilling({ realTime: true }))).toEqual(['pass']);
});

it("counts the exception of a scenario's own diagnostic as a gap", async () => {
  vi.stubEnv('ORDEAL_STRICT', '0');
  const own = property({ name: 'own', sentence: 'it holds', say: () => '', tier: 'diagnostic' });
  const given = { ...checked, checks: { properties: [own], checkers: [() => JSON.parse('')] } };
  expect((await trial(given)).result.verdict).toBe('pass');
  expect(await verdictAndGaps(given)).toEqual(['inconclusive', 'check-threw']);
});

it('reports a fault kind that --kafka cannot inject only if faults.random lists it', async () => {
  const faults = { random: { everyMs: 60_000, kinds: ['pause', 'bit-rot'] } };
  const done = await runOnce(scenario({ ...checked, faults }), '1', {});
  const without = (kind) => gapsOf({ ...done, measured: { apacheKafka: { notInjected: [kind] } } });
  expect(without('bit-rot')).toMatchObject([{ name: 'fault-without-effect' }]);
  expect(without('reconfigure')).toEqual([]);
});

it('finds a scripted fault without effect in a custom system', async () => {
  const given = { ...register, phases: { chaosMs: 3_000 } };
  const crash = { kind: 'crash', target: 'n1' };
  expect(await verdictAndGaps({ ...given, ...script(crash) })).toEqual(['pass']);
  expect(
    await verdictAndGaps({ ...given, ...script({ ...crash, target: 'last struck' }) }),
  ).toEqual(['inconclusive', 'fault-without-effect']);
});

it('shrinks a failure with a gap, and passes its regression after the fix', async () => {
  const commitsFirst = billing(async (record, { commit, sleep, send }) => {
    await commit();
    await sleep(20);
    await send('payments', record);
    return true;
  });
  const fixed = { ...checked, ...crashAfter('commit', 10), load: longLoad, complete: true };
  const { plan, result } = await shrink(
    { ...fixed, machines: machinesOf(commitsFirst) },
    { runs: 20 },
  );
  expect(result.verdict).toBe('fail');
  const passing = (await trial({ ...fixed, plan })).result;
  expect(passing.verdict).toBe('pass');
  expect((await trial({ ...fixed, plan, apache: { upgrade: 'finalize' } })).result).toMatchObject({
    incomplete: true,
    regression: passing.regression,
  });
});

it('takes the option in run and hunt', async () => {
  expect(await run(unchecked, { seeds: 1, complete: true })).toMatchObject([{ incomplete: true }]);
  await expect(hunt(unchecked, { trials: 1, complete: true })).rejects.toThrow(
    /^seed .*loss-not-checked/,
  );
  expect(await hunt(checked, { trials: 1, complete: true })).toBeNull();
});
