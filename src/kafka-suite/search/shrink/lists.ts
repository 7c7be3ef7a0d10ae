/** The lists of a plan of which few items may matter. */

import type { ListOf } from '../../../harness/search/shrink/subset.ts';
import { groupsOf } from '../../config/group.ts';
import type { Plan } from '../../config/plan.ts';

export const faultsOf: ListOf<Plan['faults'][number]> = {
  read: ({ faults }) => faults,
  write: (plan, faults) => ({ ...plan, faults: [...faults] }),
};

/** A field that may be missing, which is the same as an empty list. */
function optional<Name extends 'activities' | 'limp' | 'points'>(
  name: Name,
): ListOf<NonNullable<Plan[Name]>[number]> {
  return {
    read: (plan) => plan[name] ?? [],
    write({ [name]: _, ...plan }, items) {
      return (items.length === 0 ? plan : { ...plan, [name]: items }) as Plan;
    },
  };
}

export const activitiesOf = optional('activities');
export const limpOf = optional('limp');
export const pointsOf = optional('points');

export const recordsOf: ListOf<NonNullable<Plan['workload']['script']>[number]> = {
  read: ({ workload }) => workload.script ?? [],
  write: (plan, script) => ({ ...plan, workload: { ...plan.workload, script: [...script] } }),
};

/** Members are numbered through all groups: what names them goes with them, or not at all. */
export const groupsOfPlan: ListOf<ReturnType<typeof groupsOf>[number]> = {
  read: ({ workload }) => groupsOf(workload),
  write(plan, items) {
    const { groups: _, ...workload } = plan.workload;
    const groups = items.length === 0 ? {} : { groups: [...items] };
    return { ...plan, workload: { ...workload, ...groups } };
  },
};

/** There is always one: the first, where none of them matters. */
export const topicsOf: ListOf<NonNullable<Plan['topics']>[number]> = {
  read: ({ topics = [] }) => topics,
  write: (plan, topics) => ({
    ...plan,
    topics: topics.length > 0 ? [...topics] : plan.topics!.slice(0, 1),
  }),
};
