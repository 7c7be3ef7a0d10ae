/** The lists of a plan that can be shortened. */
import type { BasePlan } from '../../scenario/plan.ts';
import type { ListOf } from './subset.ts';

export const faultsOf: ListOf<BasePlan['faults'][number]> = {
  read: ({ faults }) => faults,
  write: (plan, faults) => ({ ...plan, faults: [...faults] }),
};

/** A field that may be missing, which is the same as an empty list. */
function optional<Name extends 'activities' | 'limp' | 'points'>(
  name: Name,
): ListOf<NonNullable<BasePlan[Name]>[number]> {
  return {
    read: (plan) => plan[name] ?? [],
    write({ [name]: _, ...plan }, items) {
      return (items.length === 0 ? plan : { ...plan, [name]: items }) as BasePlan;
    },
  };
}

export const activitiesOf = optional('activities');

export const limpOf = optional('limp');

export const pointsOf = optional('points');
