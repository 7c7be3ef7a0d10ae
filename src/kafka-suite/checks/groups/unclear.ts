import type { Micros } from '../../../base/ids.ts';
import type { Excuse } from '../../../harness/check/excuse.ts';
import { hasPredecessor, topicOf } from '../../model/incarnations.ts';
import type { Case } from '../contract.ts';
import { topicReplaced } from './excuses.ts';

/** The excuse if a topic of this partition's name had been deleted by then. */
export function whyAmbiguous(
  { groups }: Pick<Case, 'groups'>,
  partition: string,
  atUs: Micros,
): Excuse | null {
  const deletedUs = groups.deletedUs.get(topicOf(partition));
  const wasDeleted = deletedUs !== undefined && deletedUs <= atUs;
  return wasDeleted || hasPredecessor(partition) ? topicReplaced : null;
}
