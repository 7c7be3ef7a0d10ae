/**
 * Verifies that a member of the workload commits no partition that the group's log gives to another
 * member. It does not verify other clients, because a coordinator accepts such a commit.
 */
import { atRisk, skipped } from '../../../../base/mark.ts';
import { holds, noCase } from '../../../../harness/check/exit.ts';
import type { GroupLog } from '../../../model/groups/group-log.ts';
import type { GroupWatch } from '../../../model/groups/group-logs.ts';
import { isOf, type SeenOf } from '../../../model/seen.ts';
import type { CheckContext } from '../../definition.ts';
import { eventEvidence } from '../../evidence.ts';
import { assignmentChangedSince } from '../excuses.ts';
import { onlyOwnerCommits } from '../members/properties.ts';
import { whyAmbiguous } from '../unclear.ts';

export const committersWatch = (context: CheckContext): GroupWatch => ({
  record(log, seen) {
    if (!isOf(seen, 'offset-committed') || !context.hasOwnClients) return noCase;
    const { at, coordinator, group, memberId, offset, partition, stagedAt = at } = seen.observation;
    if (memberId === '' || !context.guarantees.groups.has(group)) return noCase;
    const found = ownerOf(log, partition);
    // A transaction's offset counts from where it was written.
    if (found === null) return noCase;
    if (found.record.observation.at > stagedAt)
      return seen.observation.found ? noCase : skipped(onlyOwnerCommits, assignmentChangedSince);
    atRisk(onlyOwnerCommits, { group, partition: coordinator });
    if (found.owner === memberId) return holds;
    context.report(onlyOwnerCommits, {
      about: { group, partition, offset, memberId, owner: found.owner },
      ...{ atUs: seen.atUs, partition: coordinator, group },
      excusedBy: whyAmbiguous(context, partition, seen.atUs),
      evidence: [eventEvidence(found.record), eventEvidence(seen)],
    });
  },
});

interface Owner {
  readonly owner: string;
  readonly record: SeenOf<'member-assigned'> | SeenOf<'group-generation'>;
}

function ownerOf({ assigned, generation }: GroupLog, partition: string): Owner | null {
  for (const [owner, record] of assigned)
    if (record.observation.assigned.includes(partition)) return { owner, record };
  const share = generation?.observation.shares?.find((one) => one.assigned.includes(partition));
  return share === undefined ? null : { owner: share.memberId, record: generation! };
}
