/** `cluster.fixedPlacement` and the `replicas` of a topic, as requests to create topics. */

import type { NewTopic } from '../../kafka/client/admin/admin.ts';
import {
  offsetsTopic,
  shareStateTopic,
  transactionsTopic,
} from '../../kafka/metadata/internal-topics.ts';
import type { ClusterScenario } from './scenario.ts';
import { nodeSettings } from './settings.ts';

type Placed = Pick<ClusterScenario, 'cluster' | 'topics' | 'workload'>;

export const hasPlacement = ({ cluster, topics }: Placed): boolean =>
  cluster.fixedPlacement === true || topics.some(({ replicas }) => replicas !== undefined);

/**
 * A coordinator would create these when it is first asked, on brokers that the controller picks.
 */
function internalTopics({ cluster, workload }: Placed): ClusterScenario['topics'] {
  const settings = nodeSettings(cluster.settings);
  const configs = { 'cleanup.policy': 'compact' };
  const ofShareGroups = {
    name: shareStateTopic,
    partitions: settings.shareCoordinatorStateTopicNumPartitions,
    replicationFactor: settings.shareCoordinatorStateTopicReplicationFactor,
    configs: {
      'retention.ms': '-1',
      'segment.bytes': String(settings.shareCoordinatorStateTopicSegmentBytes),
      'min.insync.replicas': String(settings.shareCoordinatorStateTopicMinIsr),
    },
  };
  return [
    {
      name: offsetsTopic,
      partitions: settings.offsetsTopicNumPartitions,
      replicationFactor: settings.offsetsTopicReplicationFactor,
      configs: { ...configs, 'segment.bytes': String(settings.offsetsTopicSegmentBytes) },
    },
    {
      name: transactionsTopic,
      partitions: settings.transactionStateLogNumPartitions,
      replicationFactor: settings.transactionStateLogReplicationFactor,
      configs: {
        ...configs,
        'segment.bytes': String(settings.transactionStateLogSegmentBytes),
        'min.insync.replicas': String(settings.transactionStateLogMinIsr),
        'unclean.leader.election.enable': 'false',
      },
    },
    ...(workload.shareGroups ? [ofShareGroups] : []),
  ].filter(({ replicationFactor }) => replicationFactor <= cluster.brokers);
}

export function topicsToCreate(scenario: Placed): NewTopic[] {
  const { brokers, fixedPlacement } = scenario.cluster;
  const own = scenario.topics.filter(({ createdByService }) => !createdByService);
  return [...own, ...(fixedPlacement ? internalTopics(scenario) : [])].map((topic) => {
    const { name, configs, partitions, replicationFactor: length, replicas } = topic;
    if (!fixedPlacement && replicas === undefined) return topic;
    const inTurn = (_: unknown, index: number): number[] =>
      Array.from({ length }, (_, at) => 1 + ((index + at) % brokers));
    return { name, configs, assignments: replicas ?? Array.from({ length: partitions }, inTurn) };
  });
}

export function placementProblems({ cluster: { brokers }, topics }: Placed): string[] {
  return topics.flatMap(({ replicas, partitions, replicationFactor, createdByService }, at) => {
    if (replicas === undefined) return [];
    if (createdByService) return [`topics.${at}.replicas: a service creates this topic: remove it`];
    const isValid = (one: readonly number[]): boolean =>
      one.length === replicationFactor &&
      new Set(one.filter((id) => id <= brokers)).size === one.length;
    return replicas.length === partitions && replicas.every(isValid)
      ? []
      : [
          `topics.${at}.replicas: list ${replicationFactor} different brokers from 1 to ${brokers} for each of the ${partitions} partitions`,
        ];
  });
}
