/** A share-partition is one share group's view of one partition. */

import type { Uuid } from '../../base/ids.ts';
import type { MetadataImage } from '../metadata/image.ts';
import type { PartitionState } from '../metadata/state.ts';

export interface TopicIdPartition {
  readonly topicId: Uuid;
  readonly partition: number;
}

export interface ShareKey extends TopicIdPartition {
  readonly groupId: string;
}

export const partitionKey = ({ topicId, partition }: TopicIdPartition): string =>
  `${topicId}:${partition}`;

/** The key of FindCoordinator, whose hash selects the partition of the state topic. */
export const coordinatorKey = (key: ShareKey): string => `${key.groupId}:${partitionKey(key)}`;

export const stateInImage = (
  image: MetadataImage,
  { topicId, partition }: TopicIdPartition,
): PartitionState | undefined => image.topicsById.get(topicId)?.partitions[partition];

/** Kafka expects a UUID, and checks only its length. */
export const isShareMemberId = (id: string | null): id is string =>
  id !== null && id !== '' && id.length <= 36;
