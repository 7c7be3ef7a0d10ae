// @slowest
/** Each finding in examples/third-party replays from its plan, and needs the plan's fault. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import asyncRetry from '../examples/third-party/async-retry.ts';
import kafkatsClient from '../examples/third-party/kafkats-client.ts';
import kafkatsFlow from '../examples/third-party/kafkats-flow.ts';
import moleculer from '../examples/third-party/moleculer.ts';
import nest from '../examples/third-party/nest.ts';
import { trial } from '../src/index.ts';
import { parsePlan } from '../src/trial/scenario/plan.ts';

const folder = join(import.meta.dirname, '../examples/third-party');

beforeAll(() => {
  execFileSync('npm', ['ci', '--ignore-scripts', '--no-audit', '--no-fund'], { cwd: folder });
});

it.each([
  { given: nest, property: 'flow-at-least-once', cause: 'commit-before-ack' },
  { given: moleculer, property: 'flow-at-least-once', cause: 'send-failed' },
  { given: asyncRetry, property: 'service-makes-progress', cause: 'left-group' },
  { given: kafkatsClient, property: 'service-makes-progress', cause: 'stopped-reading' },
])('$given.name violates $property', async ({ given, property, cause }) => {
  const file = join(folder, 'plans', `${given.name}.json`);
  const plan = parsePlan(readFileSync(file, 'utf8'), file);
  const failing = await trial(given, { seed: plan.seed, plan });
  expect(failing.result.violations[0]).toMatchObject({ property, about: { cause } });
  const passing = await trial(given, { seed: plan.seed, plan: { ...plan, faults: [] } });
  expect(passing.result.verdict).toBe('pass');
});

it('kafkats-flow writes each invoice once although a commit response is lost', async () => {
  const fault = {
    kind: 'lost-response',
    target: 'billing',
    api: 'EndTxn',
    durationMs: 3_000,
  } as const;
  const { result } = await trial({ ...kafkatsFlow, faults: { script: [fault] } }, { seed: 1 });
  expect(result).toMatchObject({ verdict: 'pass', faults: [{ tookEffect: true }] });
});
