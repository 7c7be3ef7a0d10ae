/**
 * The hunt: searches for failing plans. It keeps the plans that reached something new and varies
 * them; new seeds come in between. Deterministic for its seed and number of trials, however many
 * run at once: candidates are given out in rounds, and a round learns in the order of its numbers.
 */
import { assert } from '../../../base/assert.ts';
import { pickOne } from '../../../base/pick.ts';
import type { RandomStream } from '../../../host/random.ts';
import { SimRandom } from '../../../sim/random.ts';
import type { BasePlan } from '../../scenario/plan.ts';
import { type Features, weightOf } from '../coverage/coverage.ts';
import type { SearchRules } from '../rules.ts';
import { type CorpusMember, chooseCorpus, costOf } from './corpus.ts';

export interface Candidate {
  /** Its number in the hunt, from 1. */
  readonly number: number;
  readonly scenario: string;
  readonly seed: string;
  /** A varied plan; null for the seed's own. */
  readonly plan: BasePlan | null;
}

/** What one trial of a candidate brought. */
export interface Catch {
  readonly candidate: Candidate;
  readonly plan: BasePlan;
  readonly features: Features;
  readonly events: number;
}

/** A plan that reached something first. */
interface Kept extends CorpusMember {
  readonly scenario: string;
}

type RulesOfPlan = (plan: BasePlan) => Pick<SearchRules, 'shapeOf' | 'vary'>;

/** So many candidates are given out before any of them is learned from. */
export const roundSize = 8;

/** So many trials at most; seeds of candidates leave room for as many. */
export const mostTrials = 1_000_000;
export const mostHuntSeed = Math.floor(Number.MAX_SAFE_INTEGER / mostTrials) - 1;

export class Hunt {
  readonly #rulesOf: RulesOfPlan;
  readonly #scenarios: readonly string[];
  readonly #random: RandomStream;
  readonly #seed: number;
  /** Plans to begin with that are not given out yet, the next one last. */
  readonly #corpus: BasePlan[];
  readonly #kept: Kept[] = [];
  /** By feature: in how many trials, and the highest bucket of its count: 1, 2, 3–4, 5–8, … */
  readonly #reached = new Map<string, { trials: number; bucket: number }>();
  #given = 0;

  /**
   * `scenarios` are their names; each provides plans in turn. `seed` is at most `mostHuntSeed`.
   * `corpus`: plans that earlier hunts have kept.
   */
  constructor(
    rulesOf: RulesOfPlan,
    scenarios: readonly string[],
    seed: number,
    corpus: readonly BasePlan[] = [],
  ) {
    this.#rulesOf = rulesOf;
    assert(seed <= mostHuntSeed, 'seeds of candidates are safe integers');
    this.#scenarios = scenarios;
    this.#seed = seed;
    this.#corpus = [...corpus].reverse();
    this.#random = new SimRandom(String(seed), 'hunt/').stream('candidates');
  }

  /** Features reached so far. */
  get reached(): number {
    return this.#reached.size;
  }

  /** The next round of candidates. */
  round(): Candidate[] {
    return Array.from({ length: roundSize }, () => this.#next());
  }

  /** A number of seeds that each generate their own plan, without variations. */
  seeds(count: number): Candidate[] {
    return Array.from({ length: count }, () => this.#fresh(++this.#given));
  }

  /** Learns from a round, given in the order of its numbers. True for each that was new. */
  learn(round: readonly Catch[]): readonly boolean[] {
    return round.map(({ candidate, plan, features, events }) => {
      if (!this.#count(features)) return false;
      this.#kept.push({ scenario: candidate.scenario, plan, features, events });
      return true;
    });
  }

  /** At most so many plans for the next hunt to begin with. */
  corpus(most: number): BasePlan[] {
    return chooseCorpus(this.#kept, most);
  }

  #next(): Candidate {
    const number = ++this.#given;
    // Of four, three of the corpus: what it reaches is known, a seed may reach something else.
    const known = number % 4 === 0 ? undefined : this.#corpus.pop();
    if (known !== undefined)
      return { number, scenario: known.scenario, seed: known.seed, plan: known };
    // A variation keeps its configuration, and most of what is rare needs another one.
    const varies = this.#kept.length > 0 && this.#random.int(2) > 0;
    if (varies) return this.#varied(number);
    return this.#fresh(number);
  }

  #fresh(number: number): Candidate {
    const scenario = this.#scenarios[number % this.#scenarios.length]!;
    return { number, scenario, seed: this.#seedOf(number), plan: null };
  }

  /** A seed that `replay` takes, another for each candidate. */
  #seedOf(number: number): string {
    return String(this.#seed * mostTrials + number);
  }

  #varied(number: number): Candidate {
    const one = this.#generate(this.#kept);
    const shapeOf = (plan: BasePlan): string => this.#rulesOf(plan).shapeOf(plan);
    const shape = shapeOf(one.plan);
    const alike = this.#kept.filter((other) => shapeOf(other.plan) === shape);
    const other = pickOne(alike, this.#random);
    const plan = this.#rulesOf(one.plan).vary(one.plan, other.plan, this.#random);
    // Another seed under the plan: other latencies, other interleavings.
    const seed = this.#random.int(2) === 0 ? plan.seed : this.#seedOf(number);
    return { number, scenario: one.scenario, seed, plan: { ...plan, seed } };
  }

  /**
   * Of a few random candidates, the one that has most of what is rare by now, for its cost. Its
   * variations make that less rare, so that the hunt moves on.
   */
  #generate(kept: readonly Kept[]): Kept {
    const some = Array.from({ length: contenders }, () => pickOne(kept, this.#random));
    const worths = some.map((one) => this.#rarityOf(one.features) / costOf(one));
    return some[worths.indexOf(Math.max(...worths))]!;
  }

  #rarityOf(features: Features): number {
    let sum = 0;
    for (const feature of features.keys())
      sum += weightOf(feature) / this.#reached.get(feature)!.trials;
    return sum;
  }

  /** True where any is new, or came more often than ever. */
  #count(features: Features): boolean {
    let isNew = false;
    for (const [feature, count] of features) {
      const { trials = 0, bucket = 0 } = this.#reached.get(feature) ?? {};
      const now = bucketOf(count);
      if (now > bucket) isNew = true;
      this.#reached.set(feature, { trials: trials + 1, bucket: Math.max(bucket, now) });
    }
    return isNew;
  }
}

const contenders = 6;

function bucketOf(count: number): number {
  let bucket = 1;
  for (let rest = count; rest > 1; rest = Math.ceil(rest / 2)) bucket++;
  return bucket;
}
