/** The excuses of the checks of delivery. */
import type { Excuse } from '../../../harness/check/excuse.ts';

export const recordRemoved: Excuse = {
  name: 'record-removed',
  reason: 'Retention, DeleteRecords or compaction removed the record.',
  scope:
    'Records that were already removed when the consumer moved past them, and whose offset never showed another record.',
};

export const topicDeleted: Excuse = {
  name: 'topic-deleted',
  reason: 'The topic was deleted, and its records with it.',
  scope: 'The partitions of that topic, from the moment at which the deletion is committed.',
};

export const positionOutOfRange: Excuse = {
  name: 'position-out-of-range',
  reason: "The consumer's position fell below the log start, so it applied `auto.offset.reset`.",
  scope: 'The one jump of that consumer from a position that was already deleted.',
};

export const producerStateDeleted: Excuse = {
  name: 'producer-state-deleted',
  reason:
    'A replica that starts after the deletion of a batch does not know its producer, and takes a retry for a new batch.',
  scope: 'Duplicates whose first copy was already deleted when the second was first read.',
};

export const retriedInNewTopic: Excuse = {
  name: 'retried-in-new-topic',
  reason: 'A send without a response was retried after its topic had been deleted and recreated.',
  scope: 'One copy in each topic of that name, up to the topic that acknowledged the send.',
};

export const producerMayHaveExpired: Excuse = {
  name: 'producer-may-have-expired',
  reason:
    'The check does not know when a producer was last active before a recovery or truncation.',
  scope:
    'That producer on that replica, from the next expiry of idle producers until its next batch.',
};

export const logReplacedMeanwhile: Excuse = {
  name: 'log-replaced-meanwhile',
  reason:
    'The log on which the leader decided was truncated, reopened or deleted before it responded.',
  scope: 'That partition of a Produce request that was waiting on that replica at that moment.',
};

export const batchRemoved: Excuse = {
  name: 'batch-removed',
  reason:
    'Retention or compaction has removed the batch at the acknowledged offset, so its producer is unknown.',
  scope:
    'That acknowledgement, if its offset is below the end of the log and no longer has a batch of a producer.',
};
