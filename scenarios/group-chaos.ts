import { groupActivityNames, randomFaultKindNames, scenario } from 'ordeal';

export default scenario({
  name: 'group-chaos',
  description:
    'Random faults of many kinds hit a cluster and the members of four groups. The groups ' +
    'use both protocols, dynamic and static members, and three commit strategies. Members ' +
    'leave, return and resubscribe. The fault budget keeps every plan within the ' +
    'guarantees, so any violation is a bug.',
  cluster: {
    brokers: 4,
    controllers: 3,
    settings: {
      groupMinSessionTimeoutMs: 1_000,
      groupInitialRebalanceDelayMs: 300,
      groupConsumerSessionTimeoutMs: 3000,
      groupConsumerHeartbeatIntervalMs: 300,
      offsetsTopicNumPartitions: 4,
      topicDefaults: { minInsyncReplicas: 2 },
    },
  },
  topics: [
    { name: 'orders', configs: { 'min.insync.replicas': '2' } },
    { name: 'payments', partitions: 3, configs: { 'min.insync.replicas': '2' } },
  ],
  workload: {
    consumers: 1,
    requestTimeoutMs: 10_000,
    groups: [
      {
        name: 'billing',
        protocol: 'classic',
        sessionTimeoutMs: 3_000,
        heartbeatIntervalMs: 300,
        listenerMs: 500,
        overlapCommits: true,
        commitTimeoutMs: 2_000,
      },
      {
        name: 'shipping',
        protocol: 'consumer',
        static: true,
        listenerMs: 500,
        overlapCommits: true,
        sessionTimeoutMs: 3_000,
        heartbeatIntervalMs: 300,
      },
      {
        name: 'stock',
        protocol: 'classic',
        members: 2,
        static: true,
        commits: 'auto',
        sessionTimeoutMs: 3_000,
        heartbeatIntervalMs: 300,
      },
      {
        name: 'audit',
        protocol: 'consumer',
        members: 2,
        pattern: 'orders|payments',
        commits: 'before',
        sessionTimeoutMs: 3_000,
        heartbeatIntervalMs: 300,
        maxPollIntervalMs: 5_000,
      },
    ],
  },
  phases: { chaosMs: 60_000 },
  activities: {
    random: {
      everyMs: 3_000,
      kinds: [...groupActivityNames],
    },
  },
  faults: { random: { everyMs: 4_000, kinds: [...randomFaultKindNames, 'partition-error'] } },
});
