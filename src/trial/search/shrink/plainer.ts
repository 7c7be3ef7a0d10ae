/**
 * Says of each fault that is left the plainest thing that still does it: a crash where any end of a
 * process will do, a role in place of a machine. So equal causes come to look equal, whatever the
 * seed generated.
 */

import type { ChangesOf } from '../../../harness/search/shrink/attempts.ts';
import { waitsForEffect } from '../../../services/machines/fault-points.ts';
import type { Fault } from '../../faults/registry.ts';
import type { Plan } from '../../scenario/plan.ts';

/** More faults than that tell no story that anybody could read. */
const mostFaults = 6;

export const plainerFaultsOf: ChangesOf<Plan> = ({ faults }) => {
  if (faults.length > mostFaults) return [];
  return faults.flatMap(({ kind }, index) =>
    (waitsForEffect({ kind }) ? [] : [asCrash, byRole]).map((say) => (plan: Plan) => {
      const others = say(plan.faults[index]!, plan);
      return others.map((fault) => ({ ...plan, faults: plan.faults.with(index, fault) }));
    }),
  );
};

type Say = (fault: Fault, plan: Plan) => readonly Fault[];

const asCrash: Say = ({ kind, atMs, when, target, durationMs, needs }) =>
  kind === 'crash'
    ? []
    : [{ kind: 'crash', atMs, target, durationMs, needs, ...(when === undefined ? {} : { when }) }];

/** Of the first partition; what is about another one goes by it too, where that still fails. */
const byRole: Say = (fault, { topics = [] }) => {
  const partition = `${topics[0]?.name}-0`;
  const roles = [`leader of ${partition}`, `a follower of ${partition}`, 'controller'];
  const known = roles.indexOf(fault.target);
  return roles
    .slice(0, known < 0 ? undefined : known)
    .map((target): Fault => ({ ...fault, target }));
};
