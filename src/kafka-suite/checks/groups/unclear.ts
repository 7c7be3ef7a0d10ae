import type { Micros } from '../../../base/ids.ts';
import type { Excuse } from '../../../harness/check/excuse.ts';
import { hasPredecessor, topicOf } from '../../model/incarnations.ts';
import type { Case } from '../contract.ts';
import { topicReplaced } from './excuses.ts';

/**
 * Topics of one name, made one after the other: members and coordinators know the name, which may
 * mean either.
 */
export const isUnclear = ({ isDeleted }: Pick<Case, 'isDeleted'>, partition: string): boolean =>
  isDeleted(partition) || hasPredecessor(partition);

/** The same, and of topics that were deleted. */
export const isOfOther = (given: Case, partition: string): boolean =>
  isUnclear(given, partition) || given.groups.deletedTopics.has(topicOf(partition));

/** The excuse if a topic of this partition's name had been deleted by then. */
export const whyAmbiguous = (given: Case, partition: string, atUs: Micros): Excuse | null =>
  given.isDeleted(partition, atUs) || hasPredecessor(partition) ? topicReplaced : null;
