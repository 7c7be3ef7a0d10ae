/** Notices growing work without a clock. If a change is meant to alter it, update with `-u`. */
import { expect, it, vi } from 'vitest';
import groupSteady from '../../../scenarios/group-steady.ts';
import kafkajsChaos from '../../../scenarios/kafkajs-chaos.ts';
import reference from '../../../scenarios/reference.ts';
import { handlerOf } from '../../../src/harness/check/channel.ts';
import { CheckRunner } from '../../../src/harness/check/runner.ts';
import { execute } from '../../../src/harness/run/execute.ts';
import { Trial } from '../../../src/harness/run/trial.ts';
import { ProcessTimers } from '../../../src/node-runtime/process/timers.ts';
import { kafka } from '../../../src/trial/system.ts';
import orders from '../../../templates/scenarios/orders.ts';

async function workOf(scenario, seed) {
  const trial = new Trial(kafka, scenario, seed);
  let requests = 0;
  trial.world.tap.listeners.add(({ step }) => {
    if (step === 'received') requests++;
  });
  const { events, virtualMs, verdict } = (await execute(trial)).result;
  return `${verdict}: ${events} events, ${requests} requests, ${Math.round(virtualMs)} ms`;
}

it('does the same amount of work for three fixed seeds', async () => {
  expect(await workOf(reference, '1')).toMatchInlineSnapshot(
    `"pass: 90841 events, 23775 requests, 133676 ms"`,
  );
  expect(await workOf(groupSteady, '2')).toMatchInlineSnapshot(
    `"pass: 46981 events, 12789 requests, 33659 ms"`,
  );
  expect(await workOf(kafkajsChaos, '3')).toMatchInlineSnapshot(
    `"pass: 25543 events, 3543 requests, 43363 ms"`,
  );
});

it('does the same amount of work in the trial of a service', async ({ onTestFinished }) => {
  const calls = { timers: 0, checks: 0 };
  const counted = (what, act) =>
    act &&
    ((event) => {
      calls[what]++;
      act(event);
    });
  const [{ add }, { set }] = [CheckRunner.prototype, ProcessTimers.prototype];
  onTestFinished(() => vi.restoreAllMocks());
  vi.spyOn(CheckRunner.prototype, 'add').mockImplementation(function ({ on = {}, ...check }) {
    add.call(this, { ...check, on: (kind) => counted('checks', handlerOf(on, kind)) });
  });
  vi.spyOn(ProcessTimers.prototype, 'set').mockImplementation(function (timeout) {
    if (timeout.setting === 0) timeout.run = counted('timers', timeout.run);
    set.call(this, timeout);
  });
  expect(await workOf(orders, '1')).toMatchInlineSnapshot(
    `"fail: 6182 events, 639 requests, 31378 ms"`,
  );
  expect(`${calls.timers} timer callbacks, ${calls.checks} calls of checks`).toMatchInlineSnapshot(
    `"3177 timer callbacks, 923 calls of checks"`,
  );
});
