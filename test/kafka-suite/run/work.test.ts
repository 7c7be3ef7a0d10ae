/** Notices growing work without a clock. If a change is meant to alter it, update with `-u`. */
import { expect, it } from 'vitest';
import groupSteady from '../../../scenarios/group-steady.ts';
import kafkajsChaos from '../../../scenarios/kafkajs-chaos.ts';
import reference from '../../../scenarios/reference.ts';
import { execute } from '../../../src/harness/run/execute.ts';
import { Trial } from '../../../src/harness/run/trial.ts';
import { kafka } from '../../../src/kafka-suite/system.ts';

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
    `"pass: 91042 events, 23838 requests, 133673 ms"`,
  );
  expect(await workOf(groupSteady, '2')).toMatchInlineSnapshot(
    `"pass: 47235 events, 12797 requests, 33654 ms"`,
  );
  expect(await workOf(kafkajsChaos, '3')).toMatchInlineSnapshot(
    `"pass: 322476 events, 3545 requests, 43367 ms"`,
  );
});
