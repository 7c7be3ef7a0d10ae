import { expect, it, vi } from 'vitest';
import { scenario } from '../../../src/index.ts';
import { controlOptions, prefixOf } from '../../../src/trial/controls/control.ts';
import { withSameInputs } from '../../../src/trial/controls/same-inputs.ts';
import { SharedControls, sharedPlan } from '../../../src/trial/controls/shared.ts';
import { changed } from '../../../src/trial/once/rerun.ts';

const idle = scenario({
  name: 'idle',
  description: 'A service waits.',
  cluster: false,
  phases: { warmUpMs: 0, chaosMs: 1, calmMs: 0 },
  machines: { app: { program: () => ({}), mayIdle: true } },
});

/** Each run from this start throws before its first event. */
const broken = () => {
  const watch = vi.fn(() => {
    throw new Error('broken');
  });
  return { scenario: idle, seed: '1', options: { watch } };
};

it('runs a control on the Apache Kafka of its trial, without the trace or an early end', () => {
  const inherited = { apache: { version: '4.3.1' }, engine: {}, strict: false };
  const start = { options: { ...inherited, trace: { write() {} }, until: 'anything' } };
  const plan = { seed: '7', startDate: '2028-02-29', faults: [{ kind: 'crash' }] };
  expect(changed(start, { options: controlOptions(start, plan) }).options).toStrictEqual({
    ...inherited,
    purpose: 'a control without faults',
    plan: { ...plan, faults: [] },
    brokerChecks: false,
  });
});

it.each([
  [false, undefined],
  [true, 'the run without faults failed: broken'],
])(
  'keeps the violations if the control throws (handled needs it: %s)',
  async (needsControl, why) => {
    const start = broken();
    const violations = [{ property: 'service-runs', services: ['app'] }];
    const services = { context: {}, recovery: { check: {} }, handled: [{ needsControl }] };
    const done = {
      start,
      trial: { checks: { violations } },
      experiment: { services, scenario: idle, plan: sharedPlan(start, 1) },
      measured: { faults: [{ tookEffect: true }] },
      facts: { violations },
    };
    const { facts, measured } = await withSameInputs(done, true);
    expect(start.options.watch).toHaveBeenCalledOnce();
    expect([facts, measured.needsFault]).toEqual([{ violations, unchecked: why }, undefined]);
  },
);

it('runs a control once for all violations of a trial that need it', async () => {
  const start = broken();
  const done = { start, trial: { plan: sharedPlan(start, 1) } };
  for (const noFaultFromUs of [5, 5, 7, 5]) await prefixOf(done, { noFaultFromUs });
  expect(start.options.watch).toHaveBeenCalledTimes(2);
});

it('runs a shared control once for all seeds, and again after an error or for other settings', async () => {
  const controls = new SharedControls(4);
  const read = vi.fn(({ start }) => start.seed).mockReturnValueOnce(new Error('unfinished'));
  const resultOf = (seed, dependsOn) => {
    const start = { scenario: idle, seed, options: {} };
    return controls.resultOf(start, { dependsOn, plan: sharedPlan(start, 1), read });
  };
  expect(await resultOf('1', 'short')).toBeInstanceOf(Error);
  expect([await resultOf('2', 'short'), await resultOf('3', 'short')]).toEqual([
    'control',
    'control',
  ]);
  expect(read).toHaveBeenCalledTimes(2);
  await resultOf('3', 'long');
  expect(read).toHaveBeenCalledTimes(3);
});
