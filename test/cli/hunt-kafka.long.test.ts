import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { confirm, withKafkaRules } from '../../src/sweep/hunt/confirm.ts';
import { variantsOf } from '../../src/sweep/hunt/variants.ts';
import { loadPlan } from '../../src/sweep/results/plan-file.ts';
import { describeScenario } from '../../src/sweep/workers/described.ts';
import { inThisProcess } from './in-this-process.ts';

const outputDir = mkdtempSync(join(tmpdir(), 'ordeal-hunt-kafka-'));
afterAll(() => rmSync(outputDir, { recursive: true }));

const simulation = inThisProcess();

/** `onKafka` takes the place of Apache Kafka. */
async function confirmed(onKafka, shrinkMs = 0) {
  const scenario = await describeScenario('scenarios/apache/abandoned-join.ts');
  const { failure } = await withKafkaRules(simulation).run({ scenario: scenario.file, seed: '1' });
  const run = ({ kafka, ...request }) => (kafka ? onKafka(request) : simulation.run(request));
  const lines = [];
  const outcome = await confirm(
    { scenario, number: 1, property: failure.signature.property, plan: failure.plan },
    {
      runner: { count: 1, run },
      kafka: '4.4.0',
      outputDir,
      shrinkMs,
      interrupted: new AbortController().signal,
      print: (line) => lines.push(line),
    },
  );
  return { outcome, commands: lines.filter((line) => line.includes('--kafka 4.4.0')) };
}

it('goes on past a diagnostic to the guarantee', async () => {
  const request = {
    scenario: 'scenarios/apache/outdated-static-member.ts',
    seed: '1',
    options: { until: 'anything' },
  };
  const strict = await simulation.run({ ...request, bug: 'outdated-static-member' });
  expect(strict.failure.signature.property).toBe('rejoin-rebalances');
  const { failure } = await withKafkaRules(simulation).run(request);
  expect(failure.signature.property).toBe('group-converges');
});

it('stops at the first plan that confirms, which is shrunk and keeps its placement', async () => {
  const { outcome, commands } = await confirmed(withKafkaRules(simulation).run, Infinity);
  expect([outcome, commands.length]).toEqual(['confirmed', 1]);
  const plan = loadPlan(/--plan (\S+)/.exec(commands[0])[1], 'abandoned-join', '1');
  expect(plan.phases.chaosMs).toBeLessThan(12_000);
  expect(plan.cluster.fixedPlacement).toBe(true);
});

it('tries each different variant on a correct cluster', async () => {
  const { outcome, commands } = await confirmed(simulation.run);
  expect(outcome).toBe('not confirmed');
  expect(commands.map((line) => /hunt-1-(\w+)/.exec(line)[1])).toEqual([
    'same',
    'slower',
    'reseeded',
  ]);
});

it.each([
  ['failed differently', { violations: [{ property: 'lost-write' }] }],
  ['undecided', { verdict: 'inconclusive', reason: 'no node started' }],
  ['undecided', { apacheKafka: { notChecked: ['exclusive-ownership'] } }],
])('reports %s for %j', async (wanted, record) => {
  const { outcome } = await confirmed(async () => ({
    record: { violations: [], ...record },
    unsaved: null,
  }));
  expect(outcome).toBe(wanted);
});

it('pins a role and a trigger to what they were', () => {
  const fault = { kind: 'crash', atMs: 0, target: 'controller', durationMs: 5 };
  const plan = { seed: '1', faults: [{ ...fault, when: { event: 'vote-granted' } }] };
  const [, pinned] = variantsOf(plan, [{ id: 0, at: 1_700, affected: [{ machine: 'b2' }] }], 1_000);
  expect(pinned.plan.faults).toEqual([{ ...fault, atMs: 700, target: 'b2' }]);
});

it('has a default scenario that Apache Kafka can run', async () => {
  expect((await describeScenario('mixed-chaos')).whySimulatedOnly).toBeUndefined();
  expect((await describeScenario('bit-rot')).whySimulatedOnly).toMatch(/it is about/);
});
