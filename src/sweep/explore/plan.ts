/** Makes the plan of one trial of an exploration, in a worker. */

import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import { ownMachinesOf } from '../../services/context/machines.ts';
import type { MixedFault } from '../../services/observed/disturbance.ts';
import { faultSchema } from '../../trial/faults/registry.ts';
import { planOfSeed } from '../../trial/generate/plan.ts';
import type { Plan } from '../../trial/scenario/plan.ts';
import { type AnyScenario, isKafka } from '../systems.ts';

/** `faults` replace the scenario's own. Throws InvalidInputError. */
export function explorationPlan(
  scenario: AnyScenario,
  seed: string,
  faults: readonly MixedFault[],
): Plan {
  if (!isKafka(scenario) || ownMachinesOf(scenario).size === 0)
    throw new InvalidInputError('machines: explore needs a service: add one, or use ordeal hunt');
  if (scenario.breaks !== undefined)
    throw new InvalidInputError('breaks: explore replaces the faults that cause it: remove it');
  const { service: _mix, ...rest } = scenario.faults;
  const unmixed = { ...scenario, faults: rest };
  const { points: _, limp: __, ...plan } = planOfSeed(unmixed, seed);
  // The fault-free trial has the whole length, so that it reaches rare points too.
  const isWhole = faults.length === 0 || plan.activities !== undefined;
  return {
    ...plan,
    // Each fault is tried only once, so use real starts: a snapshot could hide its failure.
    ...(plan.snapshots && !scenario.snapshots && { snapshots: false }),
    phases: { ...scenario.phases, chaosMs: isWhole ? scenario.phases.chaosMs : 0 },
    faults: faults.map((one) => faultSchema.parse(one)),
  };
}
