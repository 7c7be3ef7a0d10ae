/** Converts between the quorum's flat FetchSnapshot messages and Kafka's. */
import type { Uuid } from '../../../base/ids.ts';
import type { fetchSnapshotApi } from '../../protocol/apis/59-fetch-snapshot.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { RequestInput, RequestOf, ResponseInput, ResponseOf } from '../../protocol/schema.ts';
import type { FetchSnapshotRequest, FetchSnapshotResponse } from '../messages.ts';
import { endpoints, metadataTopic, type Sender } from '../wire.ts';

type Api = typeof fetchSnapshotApi;

export function snapshotRequest(sender: Sender, request: FetchSnapshotRequest): RequestInput<Api> {
  const { epoch, replica, snapshotId, position, maxBytes } = request;
  const partition = {
    partition: 0,
    currentLeaderEpoch: epoch,
    snapshotId,
    position,
    replicaDirectoryId: replica.directoryId,
  };
  const topics = [{ name: metadataTopic, partitions: [partition] }];
  return { clusterId: sender.clusterId, replicaId: replica.id, maxBytes, topics };
}

/** An error code if the request is not for this quorum. */
export function readSnapshotRequest(
  clusterId: Uuid,
  body: RequestOf<Api>,
): FetchSnapshotRequest | number {
  if (body.clusterId !== null && body.clusterId !== clusterId)
    return errorCode.inconsistentClusterId;
  const topic = body.topics[0];
  const partition = topic?.partitions[0];
  const isOurs =
    body.topics.length === 1 && topic?.name === metadataTopic && topic.partitions.length === 1;
  if (!isOurs || partition?.partition !== 0) return errorCode.invalidRequest;
  return {
    kind: 'fetch-snapshot',
    epoch: partition.currentLeaderEpoch,
    replica: { id: body.replicaId, directoryId: partition.replicaDirectoryId },
    snapshotId: partition.snapshotId,
    position: partition.position,
    maxBytes: body.maxBytes,
  };
}

export function snapshotResponse(
  sender: Sender,
  response: FetchSnapshotResponse,
): ResponseInput<Api> {
  const { epoch, leaderId, snapshotId, size, position, bytes } = response;
  const partition = {
    index: 0,
    errorCode: response.errorCode,
    snapshotId,
    currentLeader: { leaderId, leaderEpoch: epoch },
    size,
    position,
    unalignedRecords: bytes,
  };
  return {
    errorCode: errorCode.none,
    topics: [{ name: metadataTopic, partitions: [partition] }],
    nodeEndpoints: endpoints(sender, leaderId),
  };
}

export function readSnapshotResponse(body: ResponseOf<Api>): FetchSnapshotResponse | null {
  const partition = body.topics[0]?.partitions[0];
  if (body.errorCode !== errorCode.none || partition === undefined) return null;
  const { currentLeader, snapshotId, size, position, unalignedRecords } = partition;
  return {
    kind: 'fetch-snapshot',
    errorCode: partition.errorCode,
    epoch: currentLeader.leaderEpoch,
    leaderId: currentLeader.leaderId,
    snapshotId,
    size,
    position,
    bytes: unalignedRecords,
  };
}
