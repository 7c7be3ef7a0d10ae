import type { NodeId } from '../../../base/ids.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import type { Partition } from '../partition.ts';

/** Why a replica found on disk is none that the metadata gives to this broker; null where it is. */
export function whyStray(partition: Partition, image: MetadataImage, node: NodeId): string | null {
  const { topicId, topic, index } = partition;
  const state = image.partition(topicId, index);
  if (state === undefined) return `is of a topic that is not there any more (${topicId})`;
  if (state.topic !== topic) return `has the topic id of ${state.topic}-${index}`;
  return state.replicas.includes(node) ? null : 'is assigned to other brokers';
}
