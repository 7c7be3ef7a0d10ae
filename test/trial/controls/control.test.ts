import { expect, it, vi } from 'vitest';
import { controlOptions, prefixOf } from '../../../src/trial/controls/control.ts';
import { compared } from '../../../src/trial/controls/same-inputs.ts';
import { rerun } from '../../../src/trial/once/rerun.ts';

it('runs a control on the Apache Kafka of its trial, without the trace or an early end', async () => {
  const inherited = { apache: { version: '4.3.1' }, commands: vi.fn(), strict: false };
  const options = { ...inherited, trace: { write() {} }, until: 'anything' };
  const plan = { seed: '7', startDate: '2028-02-29', faults: [{ kind: 'crash' }] };
  const run = vi.fn();
  await rerun({ options, run }, { options: controlOptions({ options }, plan) });
  expect(run.mock.calls[0]![2]).toStrictEqual({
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
    const violations = [{ property: 'service-runs', services: ['billing'] }];
    const scenario = { mayBreak: [], load: [], phases: { chaosMs: 1 } };
    const services = { context: {}, recovery: { check: {} }, handled: [{ needsControl }] };
    const done = {
      trial: { checks: { violations }, options: {} },
      experiment: { services, scenario, plan: { faults: [] } },
      measured: { faults: [{ tookEffect: true }] },
      facts: { violations },
    };
    const run = vi.fn().mockRejectedValue(new Error('broken'));
    const { facts, measured } = await compared(scenario, done, run, true);
    expect(run).toHaveBeenCalledOnce();
    expect([facts, measured.needsFault]).toEqual([{ violations, unchecked: why }, undefined]);
  },
);

it('runs a control once for all violations of a trial that need it', async () => {
  const done = { trial: { seed: '1', plan: {}, options: {} } };
  const run = vi.fn();
  for (const noFaultFromUs of [5, 5, 7, 5]) await prefixOf({}, done, run, { noFaultFromUs });
  expect(run.mock.calls.map(([, , options]) => options.noFaultFromUs)).toEqual([5, 7]);
});
