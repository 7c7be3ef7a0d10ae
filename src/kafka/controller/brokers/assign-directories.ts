/**
 * AssignReplicasToDirs: where a broker keeps replicas (KIP-858). A replica in a directory that does
 * not work leaves its ISR; one that comes into a directory that does may lead.
 */
import { noNode, type Uuid } from '../../../base/ids.ts';
import { mark } from '../../../base/mark.ts';
import { canSpare, isOnline, lostDirectory } from '../../metadata/directories.ts';
import { topicSettings } from '../../metadata/image.ts';
import type { MetadataRecord } from '../../metadata/records.ts';
import type { BrokerState, PartitionState } from '../../metadata/state.ts';
import type {
  AssignReplicasToDirsRequest,
  AssignReplicasToDirsResponse,
} from '../../protocol/apis/73-assign-replicas-to-dirs.ts';
import { errorCode } from '../../protocol/errors.ts';
import { type Decision, type DecisionContext, noRecords } from '../decision.ts';
import { changePartition, mayLeadIn } from '../topics/elect.ts';
import { withoutBroker } from './fencing.ts';
import { currentBroker } from './heartbeat.ts';

export function assignDirectories(
  context: DecisionContext,
  request: AssignReplicasToDirsRequest,
): Decision<AssignReplicasToDirsResponse> {
  const broker = currentBroker(context, request.brokerId, request.brokerEpoch);
  if (broker === null) {
    const response = { throttleTimeMs: 0, errorCode: errorCode.staleBrokerEpoch, directories: [] };
    return { records: noRecords, response };
  }
  const records: MetadataRecord[] = [];
  const assigned = new Set<PartitionState>();
  const assign = (topicId: Uuid, index: number, directory: Uuid): number => {
    const topic = context.image.topicsById.get(topicId);
    if (topic === undefined) return errorCode.unknownTopicId;
    const partition = topic.partitions[index];
    if (partition === undefined) return errorCode.unknownTopicOrPartition;
    if (!partition.replicas.includes(broker.id)) return errorCode.notLeaderOrFollower;
    // Each record changes what the image says, and only one can.
    if (assigned.has(partition)) return errorCode.invalidRequest;
    assigned.add(partition);
    if (directory === lostDirectory && !canLose(context, partition, broker)) {
      mark('loss-refused');
      return errorCode.kafkaStorageError;
    }
    const record = assignDirectory(context, partition, broker, directory);
    if (record !== null) records.push(record);
    return errorCode.none;
  };
  const directories = request.directories.map(({ id, topics }) => ({
    id,
    topics: topics.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map(({ partitionIndex }) => ({
        partitionIndex,
        errorCode: assign(topicId, partitionIndex, id),
      })),
    })),
  }));
  return { records, response: { throttleTimeMs: 0, errorCode: errorCode.none, directories } };
}

const canLose = (context: DecisionContext, partition: PartitionState, { id }: BrokerState) =>
  canSpare(partition, id, topicSettings(context.image, partition.topic, context.settings));

function assignDirectory(
  context: DecisionContext,
  partition: PartitionState,
  broker: BrokerState,
  id: Uuid,
): MetadataRecord | null {
  const directory = { broker: broker.id, id };
  if (isOnline(broker, id)) {
    return changePartition(context, partition, { directory, mayLead: mayLeadIn(context) });
  }
  mark('assigned-to-offline-directory');
  // What is lost does not come back with the next process: it makes the broker no eligible leader.
  const unclean = id === lostDirectory ? broker.id : noNode;
  const leaving = withoutBroker(context, partition, broker.id, unclean);
  return changePartition(context, partition, { ...leaving, directory });
}
