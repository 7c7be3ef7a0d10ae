/**
 * The plans that repeat the situation of a saved plan after the code has changed: its faults at
 * nearby moments, and the same kind of fault at each effect of the same service. Pure.
 */

import { ownMachinesOf } from '../../services/context/machines.ts';
import type { Cell, Survey } from '../../services/explore/experiments.ts';
import { Experiments } from '../../services/explore/experiments.ts';
import type { Action } from '../../services/faults/actions.ts';
import { waitsForEffect } from '../../services/machines/fault-points.ts';
import type { Fault } from '../faults/registry.ts';
import { faultSchema } from '../faults/registry.ts';
import type { Plan } from '../scenario/plan.ts';
import type { Scenario } from '../scenario/scenario.ts';

/** Within one request, a few records later, and after the next heartbeat. */
const shiftsMs = [7, 130, 1_100];
/** A later effect, or event of a trigger, needs time to come. */
const spareMs = 2_000;
const mostAtEffects = 4;

export const nearbyPlans = (plan: Plan, { phases }: Scenario): Plan[] =>
  shiftsMs.map((shiftMs, step) => ({
    ...plan,
    phases: { ...phases, chaosMs: phases.chaosMs + shiftMs + spareMs },
    faults: plan.faults.map(({ when, ...fault }) => ({
      ...fault,
      atMs: fault.atMs + shiftMs,
      ...(waitsForEffect(fault) && { durationMs: fault.durationMs + spareMs }),
      ...(when && { when: { ...when, nth: when.nth + step } }),
    })),
  }));

const actionsByKind: Readonly<Record<string, readonly Action[]>> = {
  crash: ['crash-before', 'crash-after'],
  'power-loss': ['crash-before', 'crash-after'],
  restart: ['sigterm'],
  pause: ['pause'],
};

/** `survey` has the effects of today's code. A point matches by its operation, whatever its line. */
export function plansAtEffects(plan: Plan, scenario: Scenario, survey: Survey): Plan[] {
  const instances = ownMachinesOf(scenario);
  const matches = (fault: Fault, { at: { service, point }, column }: Cell): boolean => {
    const targets = [...instances.get(service)!, `a ${service}`, `every ${service}`];
    if (!targets.includes(fault.target)) return false;
    if (fault.kind === 'at-effect' || fault.kind === 'at-each-effect')
      return (
        fault.actions[0] === column && (fault.operation ?? point.operation) === point.operation
      );
    return fault.kind === 'at-point'
      ? fault.action === column && fault.point.operation === point.operation
      : actionsByKind[fault.kind]?.some((action) => action === column) === true;
  };
  const experiments = new Experiments(survey);
  const cells = experiments
    .cellsOf(survey.points.filter(({ hits }) => hits > 0))
    .filter((cell) => plan.faults.some((fault) => matches(fault, cell)));
  return [...Map.groupBy(cells, ({ column }) => column).values()]
    .flatMap((same) => experiments.chains(same))
    .slice(0, mostAtEffects)
    .map(({ faults }) => ({ ...plan, faults: faults.map((one) => faultSchema.parse(one)) }));
}
