/** The excuses of the checks of consumer groups. */
import type { Excuse } from '../../../harness/check/excuse.ts';

export const offsetsMoved: Excuse = {
  name: 'offsets-moved',
  reason: 'An administrator reset or deleted the committed offset.',
  scope:
    'The records of that group and partition between the old and the new offset, once for each change that the coordinator accepted.',
};

export const offsetsExpired: Excuse = {
  name: 'offsets-expired',
  reason: 'The committed offset expired, so the group started again by `auto.offset.reset`.',
  scope: 'The records of that group and partition below the expired offset, once for each expiry.',
};

export const removedBeforeRead: Excuse = {
  name: 'removed-before-read',
  reason: 'Retention, DeleteRecords or compaction removed the record before the group reached it.',
  scope: 'Records that were already removed when the group moved past them.',
};

export const resetByPolicy: Excuse = {
  name: 'reset-by-policy',
  reason:
    'A member had no committed offset or was below the log start, and applied `auto.offset.reset`.',
  scope: "The records between that member's old and new position in that partition.",
};

export const topicReplaced: Excuse = {
  name: 'topic-replaced',
  reason:
    'Offsets and classic assignments name a topic, so after its deletion they can refer to the old or a new topic of that name.',
  scope: 'Partitions of topics with that name, from the moment at which the deletion is committed.',
};
