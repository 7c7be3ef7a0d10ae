/** The lists of a Kafka plan that can be shortened. */

import type { ListOf } from '../../../harness/search/shrink/subset.ts';
import { groupsOf } from '../../../kafka-suite/config/group.ts';
import type { ShareGroupWorkload } from '../../../kafka-suite/config/share-group.ts';
import type { Plan } from '../../scenario/plan.ts';

export const recordsOf: ListOf<NonNullable<Plan['workload']['script']>[number], Plan> = {
  read: ({ workload }) => workload.script ?? [],
  write: (plan, script) => ({ ...plan, workload: { ...plan.workload, script: [...script] } }),
};

/** Members are numbered through all groups: what names them goes with them, or not at all. */
export const groupsOfPlan: ListOf<ReturnType<typeof groupsOf>[number], Plan> = {
  read: ({ workload }) => groupsOf(workload),
  write(plan, items) {
    const { groups: _, ...workload } = plan.workload;
    const groups = items.length === 0 ? {} : { groups: [...items] };
    return { ...plan, workload: { ...workload, ...groups } };
  },
};

export const shareGroupsOfPlan: ListOf<ShareGroupWorkload, Plan> = {
  read: ({ workload }) => workload.shareGroups ?? [],
  write(plan, items) {
    const { shareGroups: _, ...workload } = plan.workload;
    return {
      ...plan,
      workload: { ...workload, ...(items.length > 0 && { shareGroups: [...items] }) },
    };
  },
};

/** There is always one: the first, where none of them matters. */
export const topicsOf: ListOf<NonNullable<Plan['topics']>[number], Plan> = {
  read: ({ topics = [] }) => topics,
  write: (plan, topics) => ({
    ...plan,
    topics: topics.length > 0 ? [...topics] : plan.topics?.slice(0, 1),
  }),
};
