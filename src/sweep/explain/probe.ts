/** The worker's side of an explanation: one changed plan, or one other future, tried. */

import type { TrialOptions } from '../../harness/run/options.ts';
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import type { BasePlan } from '../../harness/scenario/plan.ts';
import type { Outcome } from '../../harness/search/explain/needs.ts';
import type { PropertyName } from '../../kafka-suite/checks/registry.ts';
import { loadScenario } from '../scenarios.ts';
import type { AnyScenario } from '../systems.ts';
import type { Load } from '../workers/timed-trial.ts';
import { rulesOf, timedTrial, type Watch } from '../workers/timed-trial.ts';

export interface Probe {
  /** Path of the scenario's file. */
  readonly scenario: string;
  readonly seed: string;
  readonly plan: BasePlan;
  readonly bug: string | null;
  /** The property that the failure breaks. */
  readonly property: PropertyName;
  readonly future: TrialOptions['future'];
}

/** Whether the promise breaks. */
export async function probe(
  given: Probe,
  watch?: Watch,
  load: Load = loadScenario,
): Promise<Outcome> {
  const { seed, plan, future, property } = given;
  const { scenario } = await load(given.scenario);
  const alike = losses.includes(property) ? losses : [property];
  const options = { plan, watch, future: future ?? null, ...rulesOf(given.bug) };
  // Beyond the promise only what the scenario asks for is judged: so each is asked for in turn.
  const asked = scenario.breaks === undefined ? [undefined] : alike;
  try {
    for (const breaks of asked) {
      const { record } = await timedTrial({ ...scenario, breaks } as AnyScenario, seed, options);
      if (record.violations.some((one) => alike.includes(one.property))) return 'breaks';
      // The check that would have reported it may be the one that threw.
      if (record.failedChecks !== undefined) return 'impossible';
    }
    return 'holds';
  } catch (error) {
    if (error instanceof InvalidInputError) return 'impossible';
    throw error;
  }
}

/** One cause: which of them a lost write breaks depends on what was read behind it, and is left. */
const losses: readonly PropertyName[] = ['lost-write', 'acked-not-lost'];
