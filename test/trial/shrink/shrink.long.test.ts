import { describe, expect, it } from 'vitest';
import swarm from '../../../scenarios/swarm.ts';
import type { Attempts, Failing } from '../../../src/harness/search/shrink/attempts.ts';
import { shrink } from '../../../src/harness/search/shrink/shrink.ts';
import type { ScriptedRecord } from '../../../src/kafka-suite/config/workload.ts';
import { SimRandom } from '../../../src/sim/random.ts';
import { generatePlan } from '../../../src/trial/generate/plan.ts';
import { fits } from '../../../src/trial/once/fits.ts';
import type { TrialResult } from '../../../src/trial/run/result.ts';
import { type Plan, parsePlan } from '../../../src/trial/scenario/plan.ts';
import { scenario } from '../../../src/trial/scenario/validate.ts';
import { kafkaSearch } from '../../../src/trial/search/rules.ts';
import { storyOf } from '../../../src/trial/search/shrink/story.ts';

/** Nothing runs here: whether a plan fails is asked of a function. */
const result = { faults: [] } as unknown as TrialResult;

const sent = Array.from(
  { length: 3_000 },
  (_, n): ScriptedRecord => ({ by: 'p1', atMs: n * 10, topic: 'orders', key: n % 12 }),
);
const failingPlan = (plan: Plan): Failing => ({
  plan,
  result,
  sent,
  chaosAtMs: 7_000,
  brokeAtMs: Infinity,
});

class Asked implements Attempts {
  /** Each plan runs once, however often it is asked for. */
  readonly #tried = new Set<string>();
  readonly #fails: (plan: Plan) => boolean;

  constructor(fails: (plan: Plan) => boolean) {
    this.#fails = fails;
  }

  get runs(): number {
    return this.#tried.size;
  }

  async first(candidates: readonly Plan[]): Promise<Failing | null> {
    for (const plan of candidates) {
      this.#tried.add(JSON.stringify(plan));
      if (this.#fails(plan)) return failingPlan(plan);
    }
    return null;
  }
}

const planOf = (seed: number): Plan =>
  generatePlan(swarm, String(seed), new SimRandom(`swarm/${seed}`, 'plan/'));

const seedsWithFaults = Array.from({ length: 40 }, (_, index) => planOf(index + 1)).filter(
  ({ faults }) => faults.length > 30,
);

describe('shrinking a plan', () => {
  it('finds the two faults that matter among dozens, in few runs', async () => {
    for (const plan of seedsWithFaults) {
      const needed = [plan.faults[3]!, plan.faults[20]!];
      const attempts = new Asked(({ faults }) => needed.every((one) => faults.includes(one)));
      const smallest = await shrink(kafkaSearch.shrinkPasses, failingPlan(plan), attempts);
      expect(smallest.plan.faults).toEqual(needed);
      expect(attempts.runs).toBeLessThan(150);
    }
  });

  it('finds neighbours that fail alone, under another chance, where all seem to matter', async () => {
    const { activities: _, limp: __, points: ___, ...plan } = seedsWithFaults[0]!;
    const faults = plan.faults.map(({ when: ____, ...fault }, nth) => {
      return { ...fault, atMs: 1_000 * nth, durationMs: nth } as Plan['faults'][number];
    });
    const last = faults.length - 1;
    const affected = faults.map(({ atMs }, id) => ({ id, at: 7_000 + atMs, affected: ['b1'] }));
    const failing = { ...failingPlan({ ...plan, faults }), result: { faults: affected } };
    const fails = ({ faults: left, chance }: Plan) =>
      left.length === faults.length ||
      (chance === '2' &&
        [last - 5, last - 4].every((nth) => left.some(({ durationMs }) => durationMs === nth)));
    const smallest = await shrink(
      kafkaSearch.shrinkPasses,
      failing as unknown as Failing,
      new Asked(fails),
    );
    expect(smallest.plan.faults).toMatchObject([
      { durationMs: last - 5 },
      { durationMs: last - 4 },
    ]);
    expect(smallest.plan.faults[0]!.atMs).toBeLessThan(12_000);
  });

  it('begins by leaving out all that comes after the failure', async () => {
    const plan = seedsWithFaults.find(({ activities }) => activities !== undefined)!;
    const tried: Plan[] = [];
    await shrink(
      kafkaSearch.shrinkPasses,
      { ...failingPlan(plan), brokeAtMs: 9_000 },
      new Asked((one) => tried.push(one) > 0),
    );
    const { activities = [], faults, phases } = tried[0]!;
    expect(phases).toMatchObject({ chaosMs: 10_000, calmMs: 0 });
    expect(faults).toHaveLength(plan.faults.filter(({ atMs }) => atMs < 10_000).length);
    for (const { atMs, durationMs } of faults)
      expect(atMs + durationMs).toBeLessThanOrEqual(10_000);
    for (const { atMs } of activities) expect(atMs).toBeLessThan(10_000);
  });

  it('leaves out whatever else a seed generates, and brings the configuration to its defaults', async () => {
    for (const plan of seedsWithFaults) {
      const { plan: smallest } = await shrink(
        kafkaSearch.shrinkPasses,
        failingPlan(plan),
        new Asked(() => true),
      );
      expect(smallest).toMatchObject({
        faults: [],
        cluster: { brokers: 1, settings: {}, racks: [], controllers: 'combined' },
        network: { latencyUs: 300 },
        workload: { producers: 1, consumers: 0, script: [] },
      });
      expect(smallest.topics).toMatchObject([{ partitions: 1, replicationFactor: 1, configs: {} }]);
      expect(smallest.activities ?? smallest.points ?? smallest.limp).toBeUndefined();
    }
  });

  it('says what is left in the plainest way, the same for seeds that generated it differently', async () => {
    const isEnough = ({ faults }: Plan) => faults.some(({ target }) => /^leader/.test(target));
    const stories = seedsWithFaults.filter(isEnough).map(async (plan) => {
      const { plan: smallest } = await shrink(
        kafkaSearch.shrinkPasses,
        failingPlan(plan),
        new Asked(isEnough),
      );
      expect(smallest.faults).toMatchObject([{ kind: 'crash', atMs: 0, durationMs: 0 }]);
      return storyOf(smallest);
    });
    expect(new Set(await Promise.all(stories))).toEqual(new Set(['crash leader']));
  });

  it('leaves out the first topic too, where another one matters', async () => {
    const plan = seedsWithFaults.find(({ topics }) => topics!.length > 2)!;
    const attempts = new Asked(({ topics }) => topics!.some(({ name }) => name === 'payments'));
    const { plan: smallest } = await shrink(kafkaSearch.shrinkPasses, failingPlan(plan), attempts);
    expect(smallest.topics!.map(({ name }) => name)).toEqual(['payments']);
  });

  it('comes down to one broker where a group and a transaction matter', async () => {
    const given = scenario({
      name: 'kept',
      description: 'Coordinators keep a group and transactions.',
      workload: { groups: [{ name: 'billing' }], transactions: {} },
    });
    const { cluster, topics, workload } = given;
    const plan = { scenario: 'kept', seed: '1', cluster, topics, workload, faults: [] };
    const isLeft = ({ workload: left }: Plan) =>
      left.groups?.length === 1 && left.transactions !== undefined;
    const attempts = new Asked((tried) => isLeft(tried) && fits(given, tried, false));
    const { plan: smallest } = await shrink(kafkaSearch.shrinkPasses, failingPlan(plan), attempts);
    expect(smallest.cluster!.brokers).toBe(1);
  });

  it('keeps the settings that matter', async () => {
    const plan = planOf(1);
    const { replicaLagTimeMaxMs } = plan.cluster!.settings;
    const attempts = new Asked(
      ({ cluster }) => cluster!.settings.replicaLagTimeMaxMs === replicaLagTimeMaxMs,
    );
    const { plan: smallest } = await shrink(kafkaSearch.shrinkPasses, failingPlan(plan), attempts);
    expect(smallest.cluster!.settings).toEqual({ replicaLagTimeMaxMs });
  });

  it('brings what a fault is made with to its default, or as near as it still fails', async () => {
    const { faults: _, ...plan } = planOf(1);
    const slow = { kind: 'slow-network', factor: 900, target: 'b1', atMs: 700, durationMs: 8_000 };
    const lost = { kind: 'lost-response', responses: 7, target: 'b2', atMs: 900, durationMs: 10 };
    const given = parsePlan(JSON.stringify({ ...plan, faults: [slow, lost] }), 'of a test');
    const isEnough = ({ faults: [first, second] }: Plan): boolean =>
      first?.kind === 'slow-network' && first.factor >= 100 && second?.kind === 'lost-response';
    const { plan: smallest } = await shrink(
      kafkaSearch.shrinkPasses,
      failingPlan(given),
      new Asked(isEnough),
    );
    const { factor } = smallest.faults[0] as { factor: number };
    expect(factor).toBeGreaterThanOrEqual(100);
    expect(factor).toBeLessThan(130);
    expect(smallest.faults).toMatchObject([
      { atMs: 0, durationMs: 0 },
      { atMs: 0, durationMs: 0, responses: 1 },
    ]);
  });

  it('writes down what was sent, and keeps the three records that matter among thousands', async () => {
    const plan = planOf(1);
    const steady = scenario({ name: 'steady', description: 'At a steady rate.' });
    const failing = failingPlan({ ...plan, workload: steady.workload });
    const times = [20, 7_000, 29_990];
    const attempts = new Asked(({ workload: { script } }) => {
      return script === undefined || times.every((at) => script.some(({ atMs }) => atMs === at));
    });
    const { plan: smallest } = await shrink(kafkaSearch.shrinkPasses, failing, attempts);
    expect(smallest.workload.script!.map(({ atMs }) => atMs)).toEqual(times);
    expect(attempts.runs).toBeLessThan(250);
  });
});
