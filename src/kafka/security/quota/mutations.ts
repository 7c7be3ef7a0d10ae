/** What a request counts towards `controller_mutation_rate`: partitions created or deleted. */

import type { MetadataImage, TopicState } from '../../metadata/image.ts';
import { createTopicsApi } from '../../protocol/apis/19-create-topics.ts';
import { deleteTopicsApi } from '../../protocol/apis/20-delete-topics.ts';
import { createPartitionsApi } from '../../protocol/apis/37-create-partitions.ts';
import type { Request } from '../../rpc/contract.ts';
import { isRequestOf } from '../../rpc/request.ts';

export interface Mutations {
  readonly count: number;
  /** The request's version knows THROTTLING_QUOTA_EXCEEDED (KIP-599). */
  readonly canReject: boolean;
}

const sizeOf = (topic: TopicState | undefined): number => topic?.partitions.length ?? 0;

export function mutationsOf(request: Request, image: MetadataImage): Mutations | null {
  const { topicsByName, topicsById } = image;
  const { version } = request;
  const of = (counts: readonly number[], since: number): Mutations => ({
    count: counts.reduce((sum, count) => sum + Math.max(0, count), 0),
    canReject: version >= since,
  });
  if (isRequestOf(request, createTopicsApi) && !request.body.validateOnly) {
    const added = request.body.topics.filter(({ name }) => !topicsByName.has(name));
    return of(
      added.map((topic) => Math.max(1, topic.numPartitions, topic.assignments.length)),
      6,
    );
  }
  if (isRequestOf(request, createPartitionsApi) && !request.body.validateOnly) {
    return of(
      request.body.topics.map(({ name, count }) => count - sizeOf(topicsByName.get(name))),
      3,
    );
  }
  if (!isRequestOf(request, deleteTopicsApi)) return null;
  const { topics, topicNames } = request.body;
  const deleted = [
    ...topics.map(({ name, topicId }) => topicsById.get(topicId) ?? topicsByName.get(name ?? '')),
    ...topicNames.map((name) => topicsByName.get(name)),
  ];
  return of(deleted.map(sizeOf), 5);
}
