/** The excuses of the checks of transactions. */
import type { Excuse } from '../../../harness/check/excuse.ts';

export const markerTopicDeleted: Excuse = {
  name: 'marker-topic-deleted',
  reason: 'A coordinator writes no marker to a partition whose topic was deleted.',
  scope:
    "Partitions that no longer exist, and those that were deleted, or not yet recreated in the coordinator's metadata, while the transaction was open.",
};

export const coordinatorWriting: Excuse = {
  name: 'coordinator-writing',
  reason: 'A coordinator returns CONCURRENT_TRANSACTIONS until its previous change is replicated.',
  scope:
    'Requests that overlap an earlier request for the same id on that node, or an append of that node to the transaction log.',
};

export const markerCompacted: Excuse = {
  name: 'marker-compacted',
  reason:
    'A replica that lags for longer than `delete.retention.ms` can miss a marker that its leader has removed.',
  scope:
    'The transaction at the last stable offset of a replica that lacks its marker, after compaction has passed that marker.',
};

export const coordinatorImpaired: Excuse = {
  name: 'coordinator-impaired',
  reason:
    'The coordinator had disk errors or too few in-sync replicas, so its cleanup may have failed.',
  scope:
    'One cleanup interval that overlaps a full or failing disk of that node, or ends with too few in-sync replicas.',
};

export const directoryFailed: Excuse = {
  name: 'directory-failed',
  reason: "A log directory of the coordinator's node has failed, so it may be unable to write.",
  scope:
    'The partitions of the transaction log that it led at that moment, in those leader epochs.',
};

export const stagedOffsetCompacted: Excuse = {
  name: 'staged-offset-compacted',
  reason: 'Compaction has passed the record of the offset, so its marker may be gone.',
  scope: 'That offset of a transaction.',
};

export const loadedAtMarker: Excuse = {
  name: 'loaded-at-marker',
  reason: 'The previous offset was loaded at its marker, which does not show where it was written.',
  scope: 'The order of that offset and the transactional one that replaces it.',
};
