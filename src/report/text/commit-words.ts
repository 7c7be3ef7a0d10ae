import type { CommitEvent } from '../../kafka-services/observe/observed.ts';

export function commitInWords(
  commit: Pick<CommitEvent, 'group' | 'partition' | 'offset' | 'acknowledgement'>,
): string {
  const { group, partition, offset, acknowledgement } = commit;
  if (!acknowledgement) return `commits offset ${offset} of ${partition} for group ${group}`;
  const { type, from } = acknowledgement;
  const offsets = offset - from === 1 ? `offset ${from}` : `offsets ${from} to ${offset - 1}`;
  return `${type}s ${offsets} of ${partition} in share group ${group}`;
}
