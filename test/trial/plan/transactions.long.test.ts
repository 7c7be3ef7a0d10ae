import { describe, expect, it } from 'vitest';
import swarm from '../../../scenarios/swarm.ts';
import { transactionsTopic } from '../../../src/kafka/metadata/internal-topics.ts';
import { groupsOf } from '../../../src/kafka-suite/config/group.ts';
import { guaranteesOf } from '../../../src/kafka-suite/config/guarantees-of.ts';
import { hasTransactions, producerWorkload } from '../../../src/kafka-suite/config/workload.ts';
import { isFastNetwork } from '../../../src/kafka-suite/swarm/swarm.ts';
import { SimRandom } from '../../../src/sim/random.ts';
import { checkTrial } from '../../../src/sweep/systems.ts';
import { generatePlan } from '../../../src/trial/generate/plan.ts';
import { configured, type Plan, parsePlan } from '../../../src/trial/scenario/plan.ts';

const generate = (seed: number): Plan =>
  generatePlan(swarm, String(seed), new SimRandom(String(seed), 'plan/'));
const plans = Array.from({ length: 200 }, (_, seed) => generate(seed));
const transacting = plans.filter(({ workload }) => hasTransactions(workload));
const pipelines = transacting.flatMap(({ workload }) =>
  groupsOf(workload).filter(({ commits }) => commits === 'with-results'),
);

describe('transactions that a swarm generates', () => {
  it('are in a part of the seeds, of both protocols, with pipelines among them', () => {
    expect(transacting.length).toBeGreaterThan(40);
    expect(transacting.length).toBeLessThan(150);
    expect(pipelines.length).toBeGreaterThan(10);
    const versions = transacting.map(({ cluster }) => cluster!.settings.transactionVersion);
    expect(new Set(versions)).toEqual(new Set([0, 1, 2]));
    const isolations = transacting.map(({ workload }) => workload.isolation);
    expect(new Set(isolations)).toEqual(new Set([undefined, 'read_uncommitted']));
  });

  it('make plans that fit, and that are saved and read back as they are', () => {
    for (const plan of transacting) {
      expect(() => checkTrial(swarm, plan.seed, { plan })).not.toThrow();
      expect(parsePlan(JSON.stringify(plan), 'plan.json')).toEqual(plan);
    }
  });

  it('are written by careful producers, beside others that write none', () => {
    const producers = transacting.flatMap(({ workload }) =>
      Array.from({ length: workload.producers }, (_, i) => producerWorkload(workload, i + 1)),
    );
    const careful = producers.filter(({ transactions }) => transactions);
    expect(careful.length).toBeLessThan(producers.length);
    for (const { acks, idempotent } of careful) expect([acks, idempotent]).toEqual(['all', true]);
  });

  it('have pipelines poll in time, however far away the brokers are', () => {
    const afar = transacting.filter(({ network }) => !isFastNetwork(network!));
    const members = afar.flatMap(({ workload }) => groupsOf(workload));
    const withResults = members.filter(({ commits }) => commits === 'with-results');
    expect(withResults.length).toBeGreaterThan(0);
    for (const one of withResults) expect(one.maxPollIntervalMs).toBeGreaterThanOrEqual(15_000);
  });

  it('get faults on their coordinators, and leader moves of the transaction log', () => {
    const targets = transacting.flatMap(({ faults }) => faults.map(({ target }) => target));
    expect(targets.some((target) => /^transaction coordinator of [pm]\d+$/.test(target))).toBe(
      true,
    );
    const moved = transacting.flatMap(({ activities = [] }) =>
      activities.filter((one) => one.kind === 'hand-over' && one.topic === transactionsTopic),
    );
    expect(moved.length).toBeGreaterThan(0);
  });

  it("are promised what their coordinators' topic promises", () => {
    for (const plan of plans) {
      const { topics } = guaranteesOf(configured(swarm, plan), plan);
      expect(topics.has(transactionsTopic)).toBe(transacting.includes(plan));
    }
  });
});
