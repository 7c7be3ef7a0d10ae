/** Explains why a record is no longer there, from what had happened by a given moment. */
import type { Micros, Offset } from '../../../base/ids.ts';
import type { Excuse } from '../../../harness/check/excuse.ts';
import type { Poll } from '../../history/history.ts';
import { hasPredecessor } from '../../model/incarnations.ts';
import type { Case } from '../contract.ts';
import { recordRemoved, topicDeleted } from './excuses.ts';

export function whyGone(
  given: Case,
  partition: string,
  offset: Offset,
  atUs: Micros,
): Excuse | null {
  if (offset < given.deletedBelow(partition, atUs)) return recordRemoved;
  if (given.isCompacted(partition, offset, atUs)) return recordRemoved;
  return given.isDeleted(partition, atUs) ? topicDeleted : null;
}

/** For a record that was written at this offset, and that nobody read. */
export function whyUnread(given: Case, partition: string, offset: Offset): Excuse | null {
  const other = given.order.partitions.get(partition)?.byOffset.get(offset);
  if (other !== undefined) {
    // Without topic ids, the two records may be of different topics with that name.
    const isAmbiguous = given.isDeleted(
      partition,
      hasPredecessor(partition) ? Infinity : other.atUs,
    );
    return isAmbiguous ? topicDeleted : null;
  }
  const passed = finalPollsOf(given, partition).find(({ offsets }) => offsets.at(-1)! > offset);
  return whyGone(given, partition, offset, passed?.atUs ?? given.endUs);
}

const finalPolls = new WeakMap<Case, Map<string, Poll[]>>();

function finalPollsOf(given: Case, partition: string): readonly Poll[] {
  let byPartition = finalPolls.get(given);
  if (byPartition === undefined) {
    byPartition = new Map();
    finalPolls.set(given, byPartition);
    for (const poll of given.history.polls) {
      if (poll.phase !== 'final') continue; // no case
      if (!byPartition.has(poll.partition)) byPartition.set(poll.partition, []);
      byPartition.get(poll.partition)!.push(poll);
    }
  }
  return byPartition.get(partition) ?? [];
}
