/** What changes when an image is replaced by a later one, as if the records between had come. */
import type { MetadataDelta, MetadataImage } from './image.ts';

/** Adds to `delta`, which may already hold changes that led to `before`. */
export function noteDifference(
  before: MetadataImage,
  after: MetadataImage,
  delta: MetadataDelta,
): void {
  // By id: a topic that was deleted and created again under its name is another topic.
  for (const topic of before.topicsById.values()) {
    if (after.topicsById.has(topic.id)) continue;
    for (const partition of topic.partitions) delta.partitions.delete(partition);
    delta.configs.delete(topic.name);
    if (!delta.createdTopics.delete(topic)) delta.deletedTopics.push(topic);
  }
  for (const topic of after.topicsById.values()) {
    const former = before.topicsById.get(topic.id);
    if (former === undefined || delta.createdTopics.delete(former)) delta.createdTopics.add(topic);
    for (const partition of topic.partitions) {
      const old = former?.partitions[partition.index];
      const isPending = old !== undefined && delta.partitions.delete(old);
      if (isPending || old?.partitionEpoch !== partition.partitionEpoch)
        delta.partitions.add(partition);
    }
    // Its own settings or those of the brokers may have changed. Applying them again is harmless.
    delta.configs.add(topic.name);
  }
  for (const id of [...before.brokers.keys(), ...after.brokers.keys()]) delta.brokers.add(id);
}
