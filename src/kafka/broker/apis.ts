/**
 * What each listener serves: the broker's for clients and followers, the controller's for nodes
 * and administrators.
 */

import { decidedSecurityApis } from '../controller/security/served.ts';
import { type Decider, decidedApis } from '../controller/served.ts';
import type { MetadataImage } from '../metadata/image.ts';
import { type QuorumDoor, quorumApis } from '../raft/requests-in.ts';
import { bound, type ListedApi } from '../rpc/served-api.ts';
import { securityApis } from '../security/served.ts';
import type { BrokerApi, BrokerContext } from './context.ts';
import { servedProduce } from './handlers/00-produce.ts';
import { servedFetch } from './handlers/01-fetch.ts';
import { servedListOffsets } from './handlers/02-list-offsets.ts';
import { servedMetadata } from './handlers/03-metadata.ts';
import { servedOffsetCommit } from './handlers/08-offset-commit.ts';
import { servedOffsetFetch } from './handlers/09-offset-fetch.ts';
import { servedFindCoordinator } from './handlers/10-find-coordinator.ts';
import { servedJoinGroup } from './handlers/11-join-group.ts';
import { servedHeartbeat } from './handlers/12-heartbeat.ts';
import { servedLeaveGroup } from './handlers/13-leave-group.ts';
import { servedSyncGroup } from './handlers/14-sync-group.ts';
import { servedDescribeGroups } from './handlers/15-describe-groups.ts';
import { servedListGroups } from './handlers/16-list-groups.ts';
import { withApiVersions } from './handlers/18-api-versions.ts';
import { servedCreateTopics } from './handlers/19-create-topics.ts';
import { servedDeleteTopics } from './handlers/20-delete-topics.ts';
import { servedDeleteRecords } from './handlers/21-delete-records.ts';
import { servedInitProducerId } from './handlers/22-init-producer-id.ts';
import { servedOffsetForLeaderEpoch } from './handlers/23-offset-for-leader-epoch.ts';
import { servedAddPartitionsToTxn } from './handlers/24-add-partitions-to-txn.ts';
import { servedAddOffsetsToTxn } from './handlers/25-add-offsets-to-txn.ts';
import { servedEndTxn } from './handlers/26-end-txn.ts';
import { servedWriteTxnMarkers } from './handlers/27-write-txn-markers.ts';
import { servedTxnOffsetCommit } from './handlers/28-txn-offset-commit.ts';
import { servedDescribeConfigs } from './handlers/32-describe-configs.ts';
import { servedAlterConfigs } from './handlers/33-alter-configs.ts';
import { servedAlterReplicaLogDirs } from './handlers/34-alter-replica-log-dirs.ts';
import { servedDescribeLogDirs } from './handlers/35-describe-log-dirs.ts';
import { servedCreatePartitions } from './handlers/37-create-partitions.ts';
import { servedDeleteGroups } from './handlers/42-delete-groups.ts';
import { servedElectLeaders } from './handlers/43-elect-leaders.ts';
import { servedIncrementalAlterConfigs } from './handlers/44-incremental-alter-configs.ts';
import { servedAlterPartitionReassignments } from './handlers/45-alter-partition-reassignments.ts';
import { servedListPartitionReassignments } from './handlers/46-list-partition-reassignments.ts';
import { servedOffsetDelete } from './handlers/47-offset-delete.ts';
import { servedDescribeQuorum } from './handlers/55-describe-quorum.ts';
import { servedUpdateFeatures } from './handlers/57-update-features.ts';
import {
  servedDescribeCluster,
  servedDescribeControllers,
} from './handlers/60-describe-cluster.ts';
import { servedDescribeProducers } from './handlers/61-describe-producers.ts';
import { servedUnregisterBroker } from './handlers/64-unregister-broker.ts';
import { servedDescribeTransactions } from './handlers/65-describe-transactions.ts';
import { servedListTransactions } from './handlers/66-list-transactions.ts';
import { servedConsumerGroupHeartbeat } from './handlers/68-consumer-group-heartbeat.ts';
import { servedConsumerGroupDescribe } from './handlers/69-consumer-group-describe.ts';
import { servedListConfigResources } from './handlers/74-list-config-resources.ts';
import { servedDescribeTopicPartitions } from './handlers/75-describe-topic-partitions.ts';
import { servedShareGroupHeartbeat } from './handlers/76-share-group-heartbeat.ts';
import { servedShareGroupDescribe } from './handlers/77-share-group-describe.ts';
import { servedShareFetch } from './handlers/78-share-fetch.ts';
import { servedShareAcknowledge } from './handlers/79-share-acknowledge.ts';
import { servedAddRaftVoter } from './handlers/80-add-raft-voter.ts';
import { servedRemoveRaftVoter } from './handlers/81-remove-raft-voter.ts';
import { servedDescribeShareGroupOffsets } from './handlers/90-describe-share-group-offsets.ts';
import { servedAlterShareGroupOffsets } from './handlers/91-alter-share-group-offsets.ts';
import { servedDeleteShareGroupOffsets } from './handlers/92-delete-share-group-offsets.ts';
import { securityHandlers } from './handlers/security.ts';
import { shareStateHandlers } from './handlers/share-state.ts';

const brokerHandlers: readonly BrokerApi[] = [
  servedProduce,
  servedFetch,
  servedListOffsets,
  servedMetadata,
  servedFindCoordinator,
  servedOffsetCommit,
  servedOffsetFetch,
  servedJoinGroup,
  servedHeartbeat,
  servedLeaveGroup,
  servedSyncGroup,
  servedDescribeGroups,
  servedListGroups,
  servedDeleteGroups,
  servedOffsetDelete,
  servedConsumerGroupHeartbeat,
  servedConsumerGroupDescribe,
  servedCreateTopics,
  servedDeleteTopics,
  servedDeleteRecords,
  servedInitProducerId,
  servedAddPartitionsToTxn,
  servedAddOffsetsToTxn,
  servedEndTxn,
  servedWriteTxnMarkers,
  servedTxnOffsetCommit,
  servedDescribeProducers,
  servedDescribeTransactions,
  servedListTransactions,
  servedOffsetForLeaderEpoch,
  servedDescribeConfigs,
  servedAlterConfigs,
  servedAlterReplicaLogDirs,
  servedDescribeLogDirs,
  servedCreatePartitions,
  servedElectLeaders,
  servedIncrementalAlterConfigs,
  servedAlterPartitionReassignments,
  servedListPartitionReassignments,
  servedDescribeQuorum,
  servedUpdateFeatures,
  servedDescribeCluster,
  servedUnregisterBroker,
  servedListConfigResources,
  servedDescribeTopicPartitions,
  ...securityHandlers,
  servedAddRaftVoter,
  servedRemoveRaftVoter,
  servedShareGroupHeartbeat,
  servedShareGroupDescribe,
  servedShareFetch,
  servedShareAcknowledge,
  ...shareStateHandlers,
  servedDescribeShareGroupOffsets,
  servedAlterShareGroupOffsets,
  servedDeleteShareGroupOffsets,
];

/** An admin client that bootstraps from the controllers reads these there (KIP-919). */
const imageReaders = [
  servedDescribeConfigs,
  servedListPartitionReassignments,
  servedListConfigResources,
];

/** Also the versions that Kafka 4 removed (KIP-896). */
const asInKafka3 = brokerHandlers.map((one) =>
  one.minVersion > one.api.minVersion ? one : { ...one, minVersion: one.api.oldestVersion },
);

export function brokerApis(context: BrokerContext): readonly ListedApi[] {
  const handlers = context.config.settings.serveKafka3Versions ? asInKafka3 : brokerHandlers;
  return withApiVersions(context.image, bound(context, handlers), context.config);
}

export const controllerApis = (
  image: MetadataImage,
  quorum: QuorumDoor,
  controller: Decider,
): readonly ListedApi[] =>
  withApiVersions(image, [
    ...bound(quorum, [...quorumApis, servedDescribeControllers]),
    ...bound(controller, [...decidedApis, ...decidedSecurityApis]),
    ...bound({ image, config: quorum.config }, [...imageReaders, ...securityApis]),
  ]);
