/**
 * A fast-check arbitrary of plans, so that `fc.assert` can search for a failing plan and shrink it.
 */
import * as fastCheck from 'fast-check';
import { Arbitrary, type Random, type Value } from 'fast-check';
import { SimRandom } from './sim/random.ts';
import { checkLibraryVersion } from './sweep/library-version.ts';
import { generatePlan } from './trial/generate/plan.ts';
import { fits } from './trial/once/fits.ts';
import type { ServiceScenarioInput } from './trial/scenario/no-cluster.ts';
import type { Plan } from './trial/scenario/plan.ts';
import type { Scenario, ScenarioInput } from './trial/scenario/scenario.ts';
import { survivesAll } from './trial/scenario/survives.ts';
import { scenario } from './trial/scenario/validate.ts';
import { smaller } from './trial/search/shrink/smaller.ts';

/**
 * The plans that a scenario's seeds generate. They shrink as in `ordeal shrink`: towards fewer
 * faults, less load and the simplest configuration that tolerates the faults.
 */
export function plans(given: Scenario | ScenarioInput | ServiceScenarioInput): Arbitrary<Plan> {
  checkLibraryVersion('fast-check', fastCheck.__version, '3.0');
  return new Plans(scenario(given));
}

type Values = IterableIterator<Value<Plan>>;
type Shrinks = ReturnType<Arbitrary<Plan>['shrink']>;

const mostSeeds = 0x7fff_ffff;

class Plans extends Arbitrary<Plan> {
  readonly #scenario: Scenario;

  constructor(of: Scenario) {
    super();
    this.#scenario = of;
  }

  override generate(random: Random): Value<Plan> {
    const seed = String(random.nextInt(1, mostSeeds));
    const source = new SimRandom(`${this.#scenario.name}/${seed}`, 'plan/');
    return new fastCheck.Value(generatePlan(this.#scenario, seed, source), undefined);
  }

  override canShrinkWithoutContext(value: unknown): value is Plan {
    return typeof value === 'object' && value !== null && 'faults' in value;
  }

  override shrink(plan: Plan): Shrinks {
    // fast-check 3 and 4 need their Stream. Version 5 has none, and takes the iterator as it is.
    const { Stream } = fastCheck as { Stream?: new (values: Values) => Shrinks };
    const values = this.#smallerThan(plan);
    return Stream === undefined ? (values as Shrinks) : new Stream(values);
  }

  *#smallerThan(plan: Plan): Values {
    const survives = survivesAll(this.#scenario, plan);
    for (const one of smaller(plan))
      if (fits(this.#scenario, one, survives)) yield new fastCheck.Value(one, undefined);
  }
}
