/**
 * A fast-check arbitrary of plans, so that `fc.assert` can search for a failing plan and shrink it.
 */
import { Arbitrary, type Random, Stream, Value } from 'fast-check';
import { SimRandom } from './sim/random.ts';
import { drawPlan } from './trial/plan/draw.ts';
import type { Plan } from './trial/plan/plan.ts';
import { survivesAll } from './trial/plan/survives.ts';
import { type Scenario, type ScenarioInput, scenario } from './trial/scenario/scenario.ts';
import { smaller } from './trial/shrink/smaller.ts';
import { fits } from './trial/shrink/sound.ts';

/**
 * The plans that a scenario's seeds generate. They shrink as in `ordeal shrink`: towards fewer
 * faults, less load and the simplest configuration that tolerates the faults.
 */
export function plans(given: Scenario | ScenarioInput): Arbitrary<Plan> {
  return new Plans(scenario(given));
}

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
    return new Value(drawPlan(this.#scenario, seed, source), undefined);
  }

  override canShrinkWithoutContext(value: unknown): value is Plan {
    return typeof value === 'object' && value !== null && 'faults' in value;
  }

  override shrink(plan: Plan): Stream<Value<Plan>> {
    const survives = survivesAll(this.#scenario, plan);
    return new Stream(smaller(plan))
      .filter((one) => fits(this.#scenario, one, survives))
      .map((one) => new Value(one, undefined));
  }
}
