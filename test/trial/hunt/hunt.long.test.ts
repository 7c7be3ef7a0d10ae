import { describe, expect, it } from 'vitest';
import swarm from '../../../scenarios/swarm.ts';
import { chooseCorpus } from '../../../src/harness/search/hunt/corpus.ts';
import { type Candidate, Hunt, roundSize } from '../../../src/harness/search/hunt/hunt.ts';
import { SimRandom } from '../../../src/sim/random.ts';
import { faultSchema } from '../../../src/trial/faults/registry.ts';
import { generatePlan } from '../../../src/trial/generate/plan.ts';
import { type Plan, parsePlan } from '../../../src/trial/scenario/plan.ts';
import { kafkaSearch } from '../../../src/trial/search/rules.ts';
import { vary } from '../../../src/trial/search/vary.ts';

const planOf = ({ seed, plan }: Candidate): Plan =>
  plan ?? generatePlan(swarm, seed, new SimRandom(seed, 'plan/'));

/** A world in which long plans reach more. */
const featuresOf = ({ faults }: Plan): Map<string, number> =>
  new Map(faults.map(({ kind, target }) => [`${kind} ${target}`, faults.length]));

function hunted(seed: number, rounds: number): { hunt: Hunt; candidates: Candidate[] } {
  const hunt = new Hunt(() => kafkaSearch, ['swarm'], seed);
  const candidates: Candidate[] = [];
  for (let i = 0; i < rounds; i++) {
    const round = hunt.round();
    candidates.push(...round);
    hunt.learn(
      round.map((candidate) => {
        const plan = planOf(candidate);
        return { candidate, plan, features: featuresOf(plan), events: 1 };
      }),
    );
  }
  return { hunt, candidates };
}

describe('a hunt', () => {
  it('is the same for the same seed and number of trials, and another for another', () => {
    expect(hunted(1, 6).candidates).toEqual(hunted(1, 6).candidates);
    expect(hunted(1, 6).candidates).not.toEqual(hunted(2, 6).candidates);
  });

  it('begins with seeds, and then varies what reached something new, with seeds in between', () => {
    const { candidates } = hunted(1, 8);
    expect(candidates.slice(0, roundSize).every(({ plan }) => plan === null)).toBe(true);
    const later = candidates.slice(roundSize);
    const varied = later.filter(({ plan }) => plan !== null).length;
    // One in two, by chance.
    expect(varied).toBeGreaterThan(later.length / 4);
    expect(varied).toBeLessThan((3 * later.length) / 4);
  });

  it('keeps only what is new: the same again is worth nothing', () => {
    const hunt = new Hunt(() => kafkaSearch, ['swarm'], 1);
    const [first, second] = hunt.round();
    const features = new Map([['mark x', 1]]);
    const plan = planOf(first!);
    const known = { candidate: first!, plan, features, events: 1 };
    expect(hunt.learn([known, { ...known, candidate: second! }])).toEqual([true, false]);
    expect(hunt.learn([{ ...known, features: new Map([['mark x', 9]]) }])).toEqual([true]);
    expect(hunt.reached).toBe(1);
  });

  it('gives plans that are valid and in order of time', () => {
    for (const { plan } of hunted(3, 12).candidates) {
      if (plan === null) continue;
      expect(parsePlan(JSON.stringify(plan), 'varied')).toEqual(plan);
      const times = plan.faults.map(({ atMs }) => atMs);
      expect(times).toEqual([...times].sort((a, b) => a - b));
    }
  });

  it('varies a long plan to its end, and takes faults of another into it', () => {
    const fault = (atMs: number, target: string) =>
      faultSchema.parse({ kind: 'crash', atMs, target, durationMs: 10 });
    const faults = (target: string) =>
      Array.from({ length: 300 }, (_, nth) => fault(nth * 100, target));
    const random = new SimRandom('7', '').stream('vary');
    const seeded = generatePlan(swarm, '1', new SimRandom('1', 'plan/'));
    const [one, other] = [faults('b1'), faults('b2')].map((own) => ({ ...seeded, faults: own }));
    const varied = Array.from({ length: 40 }, () => vary(one!, other!, random).faults);
    const lasts = varied.map((own) => own.at(-1)!.atMs);
    expect(Math.min(...lasts)).toBeGreaterThan(25_000);
    expect(Math.max(...varied.map((own) => own.length))).toBeLessThanOrEqual(300);
    expect(varied.some((own) => own.some(({ target }) => target === 'b2'))).toBe(true);
  });

  it('uses the target `trigger node` only for a fault that has a trigger', () => {
    const seeded = generatePlan(swarm, '1', new SimRandom('1', 'plan/'));
    const crash = { kind: 'crash', atMs: 100, durationMs: 10 };
    const waits = { ...crash, target: 'trigger node', when: { event: 'registered' } };
    const faults = [{ ...crash, target: 'b1' }, waits].map((one) => faultSchema.parse(one));
    const plan = { ...seeded, faults };
    const random = new SimRandom('7', '').stream('vary');
    const varied = Array.from({ length: 200 }, () => vary(plan, plan, random).faults).flat();
    const seen = varied.filter(({ target }) => target === 'trigger node');
    expect(seen.filter(({ when }) => when === undefined)).toEqual([]);
  });

  it('never takes away what a fault needs of the budget', () => {
    const random = new SimRandom('7', '').stream('vary');
    // The same kind may need a recovered cluster on a node, and nothing on a client.
    const needed = (plan: Plan): Set<string> =>
      new Set(plan.faults.map(({ kind, target, needs }) => `${kind} ${target} ${needs}`));
    for (let seed = 0; seed < 40; seed++) {
      const plan = generatePlan(swarm, String(seed), new SimRandom(String(seed), 'plan/'));
      const before = needed(plan);
      expect([...needed(vary(plan, plan, random))].filter((one) => !before.has(one))).toEqual([]);
    }
  });
});

describe('a corpus', () => {
  const plan = (seed: string): Plan => generatePlan(swarm, seed, new SimRandom(seed, 'plan/'));
  const member = (seed: string, ...features: string[]) => {
    return { plan: plan(seed), features: new Map(features.map((name) => [name, 1])), events: 1 };
  };

  it('is few plans that reach together what all reached, what is rare first', () => {
    const members = [member('1', 'a'), member('2', 'a', 'b'), member('3', 'a'), member('4', 'c')];
    const chosen = chooseCorpus(members, 2).map(({ seed }) => seed);
    expect(chosen).toEqual(['2', '4']);
    expect(chooseCorpus(members, 9)).toHaveLength(4);
  });

  it('takes the plan that reaches a feature more often', () => {
    const members = [member('1', 'a'), { ...member('2', 'a'), features: new Map([['a', 4]]) }];
    expect(chooseCorpus(members, 1).map(({ seed }) => seed)).toEqual(['2']);
  });

  it('takes the cheaper of two that reach as much', () => {
    const members = [{ ...member('1', 'a'), events: 900_000 }, member('2', 'a')];
    expect(chooseCorpus(members, 1).map(({ seed }) => seed)).toEqual(['2']);
  });

  it('is what the next hunt begins with, with seeds in between', () => {
    const corpus = ['1', '2', '3'].map(plan);
    const round = new Hunt(() => kafkaSearch, ['swarm'], 1, corpus).round();
    expect(round.slice(0, 3).map(({ plan }) => plan)).toEqual(corpus);
    expect(round[3]!.plan).toBeNull();
  });

  it('is kept of what was new', () => {
    const hunt = new Hunt(() => kafkaSearch, ['swarm'], 1);
    const [first, second] = hunt.round();
    const caught = (candidate: Candidate, feature: string) => {
      return { candidate, plan: planOf(candidate), features: new Map([[feature, 1]]), events: 1 };
    };
    hunt.learn([caught(first!, 'a'), caught(second!, 'a')]);
    expect(hunt.corpus(10)).toEqual([planOf(first!)]);
  });
});
