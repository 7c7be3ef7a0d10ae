/** The commit requests that can still arrive after their clients have gone on. */
import type { Micros } from '../../../../base/ids.ts';
import type { offsetCommitApi } from '../../../../kafka/protocol/apis/08-offset-commit.ts';
import type { RequestOf } from '../../../../kafka/protocol/schema.ts';
import type { MemberStep, MemberSteps } from '../../../history/member-steps.ts';

/** How many of a member's requests to commit this offset had got no response by then. */
export function unansweredCommits(
  { steps }: MemberSteps,
  partition: string,
  offset: number,
  atUs: Micros,
): number {
  const open = new Set<MemberStep>();
  for (const step of steps) {
    if (step.atUs > atUs) break;
    if (step.is === 'response' && step.body !== null) open.delete(step.request);
    if (step.is !== 'request' || step.api !== 'OffsetCommit') continue; // no case
    for (const { name, partitions } of (step.body as RequestOf<typeof offsetCommitApi>).topics)
      for (const { partitionIndex, committedOffset } of partitions)
        if (committedOffset === offset && `${name}-${partitionIndex}` === partition) open.add(step);
  }
  return open.size;
}
