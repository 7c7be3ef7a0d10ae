import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import chaos from '../../../scenarios/chaos.ts';
import reference from '../../../scenarios/reference.ts';
import steady from '../../../scenarios/steady.ts';
import swarm from '../../../scenarios/swarm.ts';
import { destroysData } from '../../../src/harness/faults/harm.ts';
import { candidatesOf, meansMany } from '../../../src/kafka-suite/faults/targets/registry.ts';
import { SimRandom } from '../../../src/sim/random.ts';
import { type FaultKindName, kindOf } from '../../../src/trial/faults/registry.ts';
import { generatePlan } from '../../../src/trial/generate/plan.ts';
import { clusterOf } from '../../../src/trial/scenario/machines.ts';
import type { Plan } from '../../../src/trial/scenario/plan.ts';
import type { Scenario } from '../../../src/trial/scenario/scenario.ts';
import { scenario } from '../../../src/trial/scenario/validate.ts';

const generate = (scenario: Scenario, seed: number): Plan =>
  generatePlan(scenario, String(seed), new SimRandom(String(seed), ''));

const manySeeds = <T>(of: (seed: number) => T): T[] => Array.from({ length: 60 }, (_, i) => of(i));
const destructive = ({ faults }: Plan) =>
  faults.filter((fault) => destroysData(kindOf(fault).harm));

const seeds = fc.integer({ min: 0, max: 1_000_000 });

/** The stock kinds that destroy data, on a cluster of another shape. */
function destroying(changes: object, kinds: FaultKindName[], targets?: string[]): Scenario {
  const random = { everyMs: 2_000, kinds, ...(targets === undefined ? {} : { targets }) };
  return scenario({
    name: 'destroying',
    description: 'Data is destroyed where the configuration survives it.',
    cluster: { controllers: 3, racks: ['east', 'west'] },
    topics: [{ name: 'orders', configs: { 'min.insync.replicas': '2' } }],
    faults: { random },
    ...changes,
  });
}

describe('a plan generated from a seed', () => {
  it('is the same for the same seed and differs between seeds', () => {
    expect(generate(chaos, 5)).toEqual(generate(chaos, 5));
    expect(generate(chaos, 5).faults).not.toEqual(generate(chaos, 6).faults);
  });

  it('keeps inside chaos, in order of time', async () => {
    await fc.assert(
      fc.property(seeds, (seed) => {
        const { faults } = generate(chaos, seed);
        const times = faults.map((fault) => fault.atMs);
        expect(times).toEqual([...times].sort((a, b) => a - b));
        for (const fault of faults) {
          expect(fault.atMs + fault.durationMs).toBeLessThanOrEqual(chaos.phases.chaosMs);
        }
      }),
    );
  });

  it('gates faults that destroy data, and hits one machine with them', async () => {
    await fc.assert(
      fc.property(seeds, (seed) => {
        for (const fault of destructive(generate(chaos, seed))) {
          expect(fault.needs).toBe('copy');
          expect(meansMany(fault.target)).toBe(false);
        }
      }),
    );
  });

  it('never wipes a voter of the quorum, whoever names it', async () => {
    const { voters } = clusterOf(chaos).topology;
    await fc.assert(
      fc.property(seeds, (seed) => {
        expect(generate(reference, seed).faults.some((fault) => fault.kind === 'wipe')).toBe(false);
        const wiped = generate(chaos, seed).faults.filter((fault) => fault.kind === 'wipe');
        const meant = wiped.flatMap(({ target }) =>
          candidatesOf(target, clusterOf(chaos).topology),
        );
        expect(wiped.some(({ target }) => target === 'previous target')).toBe(false);
        expect(meant.filter((machine) => voters.includes(machine))).toEqual([]);
      }),
    );
    const named = destroying({}, ['wipe'], ['k1', 'controller', 'b2']);
    const targets = manySeeds((seed) => generate(named, seed).faults).flat();
    expect([...new Set(targets.map(({ target }) => target))]).toEqual(['b2']);
  });

  it('destroys no data where one copy may be all there is, and says so if nothing is left', () => {
    const one = (topic: object): Scenario =>
      destroying({ topics: [{ name: 'orders', ...topic }] }, ['crash', 'power-loss']);
    const single = { replicationFactor: 1, configs: { 'min.insync.replicas': '2' } };
    for (const topic of [{}, single]) {
      expect(manySeeds((seed) => destructive(generate(one(topic), seed))).flat()).toEqual([]);
    }
    const nothing = destroying({ topics: [{ name: 'orders' }] }, ['power-loss', 'failed-sync']);
    expect(() => generate(nothing, 1)).toThrow(/faults.random.kinds.*power-loss.*orders/);
  });

  it('takes the power of several machines at once only where everything is flushed', () => {
    const everybody = (configs: object): Scenario =>
      destroying(
        { topics: [{ name: 'orders', configs: { 'min.insync.replicas': '2', ...configs } }] },
        ['power-loss'],
        ['all nodes', 'b1'],
      );
    const targets = (of: Scenario): string[] => [
      ...new Set(manySeeds((seed) => generate(of, seed).faults.map(({ target }) => target)).flat()),
    ];
    expect(targets(everybody({}))).not.toContain('all nodes');
    expect(targets(everybody({ 'flush.messages': '1' }))).toContain('all nodes');
  });

  it('has storms, echoes, follow-ups and triggers beside single faults', () => {
    const plans = manySeeds((seed) => generate(chaos, seed).faults);
    const all = plans.flat();
    expect(all.some(({ target }) => target === 'previous target')).toBe(true);
    expect(all.some(({ when }) => when?.event === 'leader-elected')).toBe(true);
    expect(new Set(all.map(({ when }) => when?.event)).size).toBeGreaterThan(10);
    const within = (faults: Plan['faults'], ms: number): number =>
      Math.max(
        0,
        ...faults.map((a) => faults.filter((b) => b.atMs >= a.atMs && b.atMs < a.atMs + ms).length),
      );
    expect(Math.max(...plans.map((faults) => within(faults, 1_000)))).toBeGreaterThan(3);
  });

  it('waits for nothing that is never seen of what it names', () => {
    const ofNodes = /^(registered|unfenced|shutting-down|quorum-.*|vote-granted)$/;
    const waits = manySeeds((seed) => generate(chaos, seed).faults).flatMap((faults) =>
      faults.flatMap(({ when }) => when ?? []),
    );
    const ofPartitions = waits.filter(({ of }) => of !== undefined);
    expect(ofPartitions.length).toBeGreaterThan(50);
    expect(ofPartitions.filter(({ event }) => ofNodes.test(event))).toEqual([]);
  });

  it('requires a recovered cluster for a fault that stops `previous target`', () => {
    const echoes = manySeeds((seed) => generate(swarm, seed).faults)
      .flat()
      .filter(
        (fault) => fault.target === 'previous target' && kindOf(fault).harm === 'ends-process',
      );
    expect(echoes.length).toBeGreaterThan(5);
    expect(new Set(echoes.map(({ needs }) => needs))).toEqual(new Set(['recovered']));
  });

  it('has delay points in about two thirds of the seeds, from a stream of their own', () => {
    const plans = manySeeds((seed) => generate(chaos, seed));
    const active = plans.filter(({ points }) => points!.length > 0).length;
    expect(active).toBeGreaterThan(25);
    expect(active).toBeLessThan(50);
    expect(
      new Set(plans.flatMap(({ points }) => points!.map(({ name }) => name))).size,
    ).toBeGreaterThan(11);
    const without = { ...chaos, faults: { ...chaos.faults, points: 'none' as const } };
    expect(generate(without, 5)).toEqual({ ...generate(chaos, 5), points: undefined });
    expect(generate(steady, 5).points).toBeUndefined();
  });

  it('never generates what the cluster does not heal, and says so if nothing is left', () => {
    const rotten = destroying({}, ['bit-rot', 'crash']);
    expect(manySeeds((seed) => destructive(generate(rotten, seed))).flat()).toEqual([]);
    const nothing = destroying({}, ['bit-rot']);
    expect(() => generate(nothing, 1)).toThrow(/bit-rot: brokers scrub too rarely/);
  });

  it('damages records of voters too, which keep their votes', () => {
    const combined = { brokers: 3, settings: { logScrubIntervalMs: 2_000 } };
    const kinds = ['bit-rot', 'misdirected-write', 'unreadable-sector'] as const;
    const rotten = destroying({ cluster: combined }, [...kinds]);
    const generated = manySeeds((seed) => generate(rotten, seed).faults).flat();
    expect(new Set(generated.map(({ kind }) => kind))).toEqual(new Set(kinds));
    expect(generated.some(({ target }) => target === 'leader of orders-0')).toBe(true);
    expect(new Set(generated.map(({ needs }) => needs))).toEqual(new Set(['copy']));
  });

  it("replaces a voter's disk only where the others are a majority", () => {
    const targets = (controllers: number): string[] => {
      const replacing = destroying({ cluster: { controllers } }, ['replaced-disk'], ['k1', 'b1']);
      const all = manySeeds((seed) => generate(replacing, seed).faults.map(({ target }) => target));
      return [...new Set(all.flat())].sort();
    };
    expect(targets(3)).toEqual(['b1', 'k1']);
    expect(targets(1)).toEqual(['b1']);
  });

  it('of a swarm has, in some seeds, one outage that outlasts all others and ends with chaos', () => {
    const counts = manySeeds((seed) => {
      const { faults, phases } = generate(swarm, seed);
      const long = faults.filter(({ durationMs }) => durationMs > 12_000);
      for (const fault of long) {
        expect(kindOf(fault).unseats).toBe(true);
        expect(fault.atMs + fault.durationMs).toBeLessThanOrEqual(phases!.chaosMs);
      }
      return long.length;
    });
    expect(new Set(counts)).toEqual(new Set([0, 1]));
  });

  it('of a swarm has segments that hold its records', () => {
    const tight = manySeeds((seed) => generate(swarm, seed)).flatMap(({ topics, workload }) =>
      topics!.filter(
        ({ configs }) => Number(configs['internal.segment.bytes']) < 4 * workload.recordBytes,
      ),
    );
    expect(tight).toEqual([]);
  });

  it('mixes other kinds for each seed, and over many seeds uses all of them', () => {
    const mixes = Array.from(
      { length: 40 },
      (_, seed) => new Set(generate(chaos, seed).faults.map((fault) => fault.kind)),
    );
    const all = new Set(mixes.flatMap((mix) => [...mix]));
    expect(all.size).toBe(chaos.faults.random!.kinds.length);
    expect(Math.max(...mixes.map((mix) => mix.size))).toBeLessThan(all.size);
  });
});
