/** The plans of `swarm` for Apache Kafka, without Java. `apache-kafka.sh swarm` runs them. */

import { describe, expect, it } from 'vitest';
import coordinatorFailover from '../../../scenarios/coordinator-failover.ts';
import shareSteady from '../../../scenarios/share-steady.ts';
import swarm from '../../../scenarios/swarm.ts';
import { allAbilities } from '../../../src/services/commands/abilities.ts';
import { SimRandom } from '../../../src/sim/random.ts';
import { checkTrial } from '../../../src/sweep/systems.ts';
import { runAnyTrial } from '../../../src/sweep/trial/any-trial.ts';
import { simulatedPartOf, whySimulatedOnly } from '../../../src/trial/apache/limits.ts';
import { topicFor } from '../../../src/trial/apache/node-command.ts';
import { generatePlan } from '../../../src/trial/generate/plan.ts';
import { configured } from '../../../src/trial/scenario/plan.ts';

const plansFor = (version) =>
  Array.from({ length: 60 }, (_, seed) =>
    generatePlan(swarm, String(seed), new SimRandom(`swarm/${seed}`, 'plan/'), {
      apache: { version },
    }),
  );

it.each(['3.9.1', '4.0.0', '4.2.0', '4.4.0'])('generates plans that %s can run', (version) => {
  for (const plan of plansFor(version)) {
    checkTrial(swarm, plan.seed, { plan });
    expect(whySimulatedOnly(configured(swarm, plan), allAbilities, version)).toBeNull();
    expect(plan.faults.flatMap((one) => simulatedPartOf(one) ?? [])).toEqual([]);
    expect(plan.cluster.brokers + (Number(plan.cluster.controllers) || 0)).toBeLessThanOrEqual(4);
  }
});

it('generates every workload feature and disk fault within 60 seeds', () => {
  const text = JSON.stringify(plansFor('4.4.0'));
  const subjects = [
    ...['"protocol":"classic"', '"protocol":"consumer"', '"transactions"', '"shareGroups"'],
    ...['"cleanup.policy":"compact', '"retention.ms"', '"move-partition"'],
    ...['"full-disk"', '"power-loss"', '"failed-sync"', '"stall-threads"'],
  ];
  expect(subjects.filter((one) => !text.includes(one))).toEqual([]);
});

it('gives a seed the same cluster and topics on an older release', () => {
  const shapesFor = (version) => plansFor(version).map((one) => [one.cluster.brokers, one.topics]);
  expect(shapesFor('4.0.0')).toEqual(shapesFor('4.4.0'));
});

describe('a scenario that needs a later release', () => {
  it('is skipped before any node starts, with the name of the feature', async () => {
    const apache = { version: '3.9.1', java: 'java', files: {} };
    const { result } = await runAnyTrial(coordinatorFailover, '1', { apache });
    expect(result).toMatchObject({
      verdict: 'inconclusive',
      virtualMs: 0,
      reason:
        'skipped on Apache Kafka, because it needs the consumer group protocol (KIP-848), which Kafka has from 4.0 on',
    });
  });

  it('runs on that release, and during an upgrade to it', () => {
    expect(whySimulatedOnly(coordinatorFailover, allAbilities, '4.0.0')).toBeNull();
    const upgraded = { ...coordinatorFailover, apache: { upgrade: 'finalize' } };
    expect(whySimulatedOnly(upgraded, allAbilities, '3.9.1')).toBeNull();
    expect(whySimulatedOnly(shareSteady, allAbilities, '4.1.2')).toContain(
      'share groups (KIP-932)',
    );
  });
});

it('asks a release before 4.1 for small segments by the public setting', () => {
  const topic = { name: 'orders', configs: { 'internal.segment.bytes': '2048' } };
  expect(topicFor(topic, '4.0.0').configs).toEqual({ 'segment.bytes': '2048' });
  expect(topicFor(topic, '4.1.0')).toBe(topic);
});
