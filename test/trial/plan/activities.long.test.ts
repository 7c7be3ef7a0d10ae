import { describe, expect, it } from 'vitest';
import swarm from '../../../scenarios/swarm.ts';
import {
  activityKindNames,
  activityKinds,
  groupActivityNames,
} from '../../../src/kafka-suite/activities/registry.ts';
import { isPromised } from '../../../src/kafka-suite/config/guarantees.ts';
import { guaranteesOf } from '../../../src/kafka-suite/config/guarantees-of.ts';
import { SimRandom } from '../../../src/sim/random.ts';
import { generatePlan } from '../../../src/trial/generate/plan.ts';
import { configured, type Plan, parsePlan } from '../../../src/trial/scenario/plan.ts';
import { relationProblems } from '../../../src/trial/scenario/relations.ts';
import { scenario } from '../../../src/trial/scenario/validate.ts';

const generate = (seed: number): Plan =>
  generatePlan(swarm, String(seed), new SimRandom(String(seed), 'plan/'));
const plans = Array.from({ length: 200 }, (_, seed) => generate(seed));

describe('activities generated from a seed', () => {
  it('are of every kind over the seeds, of some in each, and of none in some', () => {
    const kinds = plans.map(
      ({ activities = [] }) => new Set(activities.map((activity) => activity.kind)),
    );
    expect(new Set(kinds.flatMap((own) => [...own]))).toEqual(new Set(activityKindNames));
    expect(kinds.some((own) => own.size === 0)).toBe(true);
    expect(kinds.every((own) => own.size < activityKinds.length)).toBe(true);
  });

  it('hand the lead over more often than they do anything else outside groups', () => {
    const all = plans.flatMap(({ activities = [] }) => activities.map(({ kind }) => kind));
    const times = (name: string): number => all.filter((kind) => kind === name).length;
    const others = activityKindNames.filter(
      (name) => name !== 'hand-over' && !groupActivityNames.includes(name),
    );
    expect(times('hand-over')).toBeGreaterThan(2 * Math.max(...others.map(times)));
  });

  it('restart a member in most seeds with groups', () => {
    const grouped = plans.filter(({ workload }) => workload.groups !== undefined);
    const churned = grouped.filter(({ activities = [] }) =>
      activities.some(({ kind }) => kind === 'leave-group'),
    );
    expect(churned.length / grouped.length).toBeGreaterThan(0.8);
  });

  it('are possible in their trial, in order of time, and read back as they were generated', () => {
    for (const plan of plans) {
      const { activities = [], faults } = plan;
      expect(relationProblems(configured(swarm, plan), faults, activities)).toEqual([]);
      const times = activities.map(({ atMs }) => atMs);
      expect(times).toEqual([...times].sort((a, b) => a - b));
      expect(parsePlan(JSON.stringify(plan), 'p')).toEqual(plan);
    }
  });

  it('never lower what the trial goes by', () => {
    for (const plan of plans) {
      const shape = configured(swarm, plan);
      const quiet = guaranteesOf(shape, { ...plan, activities: [] });
      const busy = guaranteesOf(shape, plan);
      for (const { name } of shape.topics)
        expect(busy.topics.get(name)!.copies).toBe(quiet.topics.get(name)!.copies);
    }
  });

  it('do not change the generated cluster, topics or workload', () => {
    const { activities, ...others } = swarm;
    expect(activities.random).toBeDefined();
    const calm = { ...others, activities: { script: [] } };
    const busy = plans.findIndex((plan) => (plan.activities ?? []).length > 0);
    const plan = generatePlan(calm, String(busy), new SimRandom(String(busy), 'plan/'));
    expect(plan.activities).toBeUndefined();
    const { cluster, topics, workload } = plans[busy]!;
    expect(plan).toMatchObject({ cluster, topics, workload });
  });
});

describe('what a configuration that changes promises', () => {
  const base = scenario({
    name: 'changing',
    description: 'Settings change.',
    topics: [
      { name: 'orders', configs: { 'min.insync.replicas': '3', 'flush.messages': '1' } },
      { name: 'other', configs: { 'min.insync.replicas': '2' } },
    ],
  });
  const promisedBy = (...activities: object[]) => {
    const text = JSON.stringify({ scenario: 's', seed: '1', workload: {}, faults: [], activities });
    return guaranteesOf(base, parsePlan(text, 'p'));
  };
  const alter = (configs: object, topic = 'orders') => {
    return { kind: 'alter-topic', by: 'a1', topic, configs };
  };

  it('is the least of all that it is meanwhile', () => {
    expect(promisedBy().topics.get('orders')).toMatchObject({
      copies: 3,
      flushed: true,
      keepsAll: true,
    });
    const lower = promisedBy(
      alter({ 'min.insync.replicas': '2' }),
      alter({ 'flush.messages': null }),
    );
    expect(lower.topics.get('orders')).toMatchObject({ copies: 2, flushed: false });
    expect(lower.topics.get('other')).toMatchObject({ copies: 2 });
    expect(promisedBy(alter({ 'retention.ms': '1000' })).topics.get('orders')!.keepsAll).toBe(
      false,
    );
  });

  it('follows what brokers are told for topics, and topics made anew', () => {
    const retention = { kind: 'alter-broker', by: 'a1', configs: { 'log.retention.ms': '1000' } };
    expect(promisedBy(retention).topics.get('other')!.keepsAll).toBe(false);
    const anew = { kind: 'recreate-topic', by: 'a1', topic: 'orders', replicationFactor: 2 };
    expect(promisedBy(anew).topics.get('orders')!.copies).toBe(1);
    const unclean = { 'unclean.leader.election.enable': 'true' };
    const made = { kind: 'create-topic', by: 'a1', topic: 'new', configs: unclean };
    expect(promisedBy(made).topics.get('new')!.cleanElections).toBe(false);
  });

  it('counts the fewest replicas that a partition may be left with', () => {
    const move = { kind: 'move-partition', by: 'a1', topic: 'orders', partition: 0 };
    const copies = (...moves: object[]) => promisedBy(...moves).topics.get('orders')!.copies;
    expect(copies({ ...move, change: 'remove', atLeast: 2 })).toBe(2);
    expect(copies({ ...move, change: 'replace' }, { ...move, change: 'cancel' })).toBe(3);
  });

  it('is promised to each producer by its own acks and idempotence', () => {
    const each = [{}, { acks: 1 as const, idempotent: false }];
    const { workload } = scenario({ name: 'x', description: 'Mixed clients.', workload: { each } });
    const mixed = { ...guaranteesOf(base, { workload, faults: [] }), faulty: true };
    const promised = (appliesWhen: 'acknowledged-stays' | 'idempotence') =>
      [1, 2, 3, undefined].map((producer) =>
        isPromised(appliesWhen, mixed, 'orders-0', { producer }),
      );
    expect(promised('acknowledged-stays')).toEqual([true, false, true, true]);
    expect(promised('idempotence')).toEqual([true, false, true, true]);
  });

  it('includes the order of sends without idempotence, with acks=all and one in flight', () => {
    const one = { idempotent: false, maxInFlight: 1 };
    const each = [one, { ...one, maxInFlight: 2 }, { ...one, acks: 1 as const }];
    const { workload } = scenario({ name: 'x', description: 'Mixed clients.', workload: { each } });
    const mixed = guaranteesOf(base, { workload, faults: [] });
    const promised = [1, 2, 3].map((producer) =>
      isPromised('send-order', mixed, 'orders-0', { producer }),
    );
    expect(promised).toEqual([true, false, false]);
    const foreign = guaranteesOf(base, {
      workload: { ...workload, client: 'kafkajs' },
      faults: [],
    });
    expect(isPromised('send-order', foreign, 'orders-0', { producer: 1 })).toBe(false);
  });
});
