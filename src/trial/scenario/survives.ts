/**
 * Whether a configuration survives a fault of a plan: what may be generated, and what may be left.
 */

import { beyondPromise, type Guarantees } from '../../kafka-suite/config/guarantees.ts';
import { guaranteesOf } from '../../kafka-suite/config/guarantees-of.ts';
import type { AnyFaultKind } from '../../kafka-suite/faults/kind.ts';
import { candidatesOf, meansMany } from '../../kafka-suite/faults/targets/registry.ts';
import type { Cast } from '../../kafka-suite/faults/targets/target.ts';
import { kindOf } from '../faults/registry.ts';
import { castOf } from './machines.ts';
import { configured, type Plan } from './plan.ts';
import type { Scenario } from './scenario.ts';

/** Whether it may affect a node of the cluster, and not only clients and a user's own machines. */
export function concernsNodes({ topology }: Cast, target: string): boolean {
  return candidatesOf(target, topology).some((machine) => topology.nodes.includes(machine));
}

/** Why the configuration does not survive it; null when it does. */
export function beyondBudget(
  guarantees: Guarantees,
  cast: Cast,
  kind: AnyFaultKind,
  target: string,
): string | null {
  if (!concernsNodes(cast, target)) return null;
  const { topology } = cast;
  const controllers = [...topology.voters, ...(topology.spareControllers ?? [])];
  return beyondPromise(guarantees, kind.harm, {
    many: meansMany(target),
    mayHitVoter: candidatesOf(target, topology).some((name) => controllers.includes(name)),
    voters: topology.voters.length,
  });
}

/** Whether the plan's own configuration survives each of its faults. */
export function survivesAll(scenario: Scenario, plan: Plan): boolean {
  const whole = configured(scenario, plan);
  const guarantees = guaranteesOf(whole, plan);
  const cast = castOf(whole);
  const { kinds } = scenario.faults;
  return plan.faults.every((fault) => {
    const kind = kindOf(fault, kinds);
    return (
      (kind.beyond?.(fault, guarantees) ?? beyondBudget(guarantees, cast, kind, fault.target)) ===
      null
    );
  });
}

/** What the scenario promises under faults. */
export function guaranteesUnder(scenario: Scenario): Guarantees {
  const { workload, activities } = scenario;
  const plan = { workload, faults: [], activities: activities.script };
  return { ...guaranteesOf(scenario, plan), faulty: true };
}
