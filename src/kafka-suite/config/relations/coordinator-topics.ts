/** The topics in which coordinators keep what a workload needs, as the brokers make them. */
import {
  offsetsTopic,
  shareStateTopic,
  transactionsTopic,
} from '../../../kafka/metadata/internal-topics.ts';
import { groupsOf } from '../group.ts';
import type { ClusterScenario } from '../scenario.ts';
import { nodeSettings } from '../settings.ts';
import { hasTransactions, type Workload } from '../workload.ts';

export function coordinatorTopics(
  { settings: overrides }: ClusterScenario['cluster'],
  workload: Workload,
): ClusterScenario['topics'] {
  const settings = nodeSettings(overrides);
  const topics: ClusterScenario['topics'] = [];
  if (groupsOf(workload).length > 0 || workload.shareGroups) {
    topics.push({
      name: offsetsTopic,
      partitions: settings.offsetsTopicNumPartitions,
      replicationFactor: settings.offsetsTopicReplicationFactor,
      configs: {},
    });
  }
  if (hasTransactions(workload)) {
    topics.push({
      name: transactionsTopic,
      partitions: settings.transactionStateLogNumPartitions,
      replicationFactor: settings.transactionStateLogReplicationFactor,
      configs: { 'min.insync.replicas': String(settings.transactionStateLogMinIsr) },
    });
  }
  if (workload.shareGroups) {
    topics.push({
      name: shareStateTopic,
      partitions: settings.shareCoordinatorStateTopicNumPartitions,
      replicationFactor: settings.shareCoordinatorStateTopicReplicationFactor,
      configs: { 'min.insync.replicas': String(settings.shareCoordinatorStateTopicMinIsr) },
    });
  }
  return topics;
}
