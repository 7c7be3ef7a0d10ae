import { hasPredecessor, topicOf } from '../../model/incarnations.ts';
import type { Case } from '../contract.ts';

/**
 * Topics of one name, made one after the other: members and coordinators know the name, which may
 * mean either.
 */
export const isUnclear = ({ isDeleted }: Pick<Case, 'isDeleted'>, partition: string): boolean =>
  isDeleted(partition) || hasPredecessor(partition);

/** The same, and of topics that were deleted. */
export const isOfOther = (given: Case, partition: string): boolean =>
  isUnclear(given, partition) || given.groups.deletedTopics.has(topicOf(partition));
