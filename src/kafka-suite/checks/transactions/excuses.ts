/** The excuses of the checks of transactions. */
import type { Excuse } from '../../../harness/check/excuse.ts';

export const markerTopicDeleted: Excuse = {
  name: 'marker-topic-deleted',
  reason: 'A coordinator writes no marker to a partition whose topic was deleted.',
  scope:
    "Partitions that no longer exist, and those of a topic that was deleted, or not yet recreated in the coordinator's metadata, while the transaction was open.",
};
