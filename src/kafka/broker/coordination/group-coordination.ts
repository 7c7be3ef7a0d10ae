/** Makes a broker's coordinator of groups, with the groups of all types, as it is set up. */

import type { Host } from '../../../host/host.ts';
import type { NodeConfig } from '../../config.ts';
import type { StateTopic } from '../../coordinator/state-topic.ts';
import { ClassicGroup } from '../../group/classic/group.ts';
import { ConsumerGroup } from '../../group/consumer/group.ts';
import { GroupCoordinator } from '../../group/coordinator.ts';
import { groupTimeouts } from '../../group/group-timeouts.ts';
import { topicsOf } from '../../group/known-topics.ts';
import { ShareMembers } from '../../group/share/members.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import { plainUuid } from '../../metadata/random-uuid.ts';
import type { Observe } from '../../observation.ts';
import type { ReplicaManager } from '../../replication/replica-manager.ts';
import type { NodeRules } from '../node-rules.ts';
import type { Shares } from './share-coordination.ts';

export interface Coordination {
  readonly host: Host;
  readonly config: NodeConfig;
  readonly rules: NodeRules;
  readonly observe: Observe;
  readonly image: MetadataImage;
  readonly topic: StateTopic;
  readonly replicas: ReplicaManager;
  readonly shares: Shares;
}

export function groupCoordinator(given: Coordination): GroupCoordinator {
  const { config, host, image, observe, replicas, rules, topic } = given;
  const { nodeId: node, settings } = config;
  const policy = settings.groupConsumerMigrationPolicy;
  const newUuid = (): string => plainUuid(host.random.stream('member-ids'));
  return new GroupCoordinator({
    topic,
    image,
    newClassicGroup: (groupId) =>
      new ClassicGroup({
        groupId,
        rules: rules.classic,
        settings: {
          minSessionTimeoutMs: settings.groupMinSessionTimeoutMs,
          maxSessionTimeoutMs: settings.groupMaxSessionTimeoutMs,
          initialRebalanceDelayMs: settings.groupInitialRebalanceDelayMs,
          maxSize: settings.groupMaxSize,
        },
        newUuid,
      }),
    newConsumerGroup: (groupId) =>
      new ConsumerGroup({
        groupId,
        rules: rules.consumer,
        settings: {
          maxSize: settings.groupConsumerMaxSize,
          assignors: settings.groupConsumerAssignors.split(','),
          minSessionTimeoutMs: settings.groupMinSessionTimeoutMs,
          maxSessionTimeoutMs: settings.groupMaxSessionTimeoutMs,
          mayUpgrade: policy === 'bidirectional' || policy === 'upgrade',
          mayDowngrade: policy === 'bidirectional' || policy === 'downgrade',
        },
        topics: topicsOf(image),
        timeouts: () => groupTimeouts(image, settings, groupId),
        newUuid,
      }),
    newShareGroup: (shard, id) => new ShareMembers({ ...given.shares, host, image }, shard, id),
    environment: {
      host,
      settings,
      node,
      rules: rules.group,
      replicas,
      observe,
      topicName: (id) => image.topicsById.get(id)?.name ?? id,
    },
  });
}
