import {
  type Assignor,
  emptyAssignments,
  noClaim,
  sortedMembers,
  sortedTopics,
} from '../../client/group/assign/assignor.ts';

/**
 * Partition n of every topic goes to one member, so a task has all of its inputs. Member ids start
 * with the instance's id, so after a restart an instance gets the tasks whose state it has.
 */
export const taskAssignor: Assignor = {
  name: 'ordeal-streams',
  protocol: 'eager',
  userData: () => null,
  claimOf: () => noClaim,
  assign(counts, members) {
    const assignments = emptyAssignments(members);
    const sorted = sortedMembers(members);
    for (const topic of sortedTopics(counts, members))
      for (let partition = 0; partition < counts.get(topic)!; partition++)
        assignments.get(sorted[partition % sorted.length]!.memberId)!.push({ topic, partition });
    return assignments;
  },
};
