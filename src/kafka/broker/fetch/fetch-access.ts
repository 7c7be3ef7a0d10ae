/** Authorizes the partitions of a fetch: READ on the topic, or CLUSTER_ACTION for a follower. */
import { zeroUuid } from '../../../base/ids.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { FetchPartition, FetchResult } from '../../replication/contract.ts';
import { type Access, clusterName } from '../../security/acl/model.ts';

export interface Authorized {
  readonly allowed: readonly FetchPartition[];
  /** Adds the errors to the results of `allowed`, in the order of the request. */
  complete(results: readonly FetchResult[]): readonly FetchResult[];
}

export function authorizeFetch(
  access: Access,
  image: MetadataImage,
  isFollower: boolean,
  partitions: readonly FetchPartition[],
): Authorized {
  const errors = partitions.map(({ topic, topicId, index }): FetchResult | null => {
    const name = topicId === zeroUuid ? topic : image.topicsById.get(topicId)?.name;
    const isAllowed = isFollower
      ? access.demand('clusterAction', 'cluster', clusterName)
      : name !== undefined && access.demand('read', 'topic', name);
    if (isAllowed) return null;
    const isUnknown = name === undefined && !isFollower;
    const code = isUnknown ? errorCode.unknownTopicId : errorCode.topicAuthorizationFailed;
    return { ...nothing, topic, topicId, index, errorCode: code };
  });
  return {
    allowed: partitions.filter((_, i) => errors[i] === null),
    complete(results) {
      let next = 0;
      return errors.map((error) => error ?? results[next++]!);
    },
  };
}

const nothing = {
  highWatermark: -1,
  lastStableOffset: -1,
  logStartOffset: -1,
  records: new Uint8Array(0),
  abortedTransactions: [],
  divergingEpoch: null,
  currentLeader: null,
  preferredReadReplica: -1,
} as const;
