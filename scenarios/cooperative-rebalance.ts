import { scenario } from 'ordeal';

export default scenario({
  name: 'cooperative-rebalance',
  description:
    'Members join and leave while the others keep consuming. Cooperative assignors and ' +
    'KIP-848 revoke only the partitions that move. A member commits those and keeps the ' +
    'rest without a pause.',
  cluster: {
    settings: {
      groupMinSessionTimeoutMs: 1_000,
      groupInitialRebalanceDelayMs: 300,
      groupConsumerSessionTimeoutMs: 3000,
      groupConsumerHeartbeatIntervalMs: 300,
      offsetsTopicNumPartitions: 4,
      topicDefaults: { minInsyncReplicas: 2 },
    },
  },
  topics: [{ name: 'orders', partitions: 8, configs: { 'min.insync.replicas': '2' } }],
  workload: {
    groups: [
      {
        name: 'billing',
        protocol: 'classic',
        members: 4,
        assignors: ['cooperative-sticky'],
        sessionTimeoutMs: 3_000,
        heartbeatIntervalMs: 300,
      },
      {
        name: 'shipping',
        protocol: 'consumer',
        members: 4,
        sessionTimeoutMs: 3_000,
        heartbeatIntervalMs: 300,
      },
    ],
  },
  phases: { chaosMs: 30_000 },
  activities: {
    script: [
      { kind: 'join-late', by: 'm4', atMs: 3_000 },
      { kind: 'join-late', by: 'm8', atMs: 3_000 },
      { kind: 'leave-group', by: 'm2', atMs: 8_000, durationMs: 5_000 },
      { kind: 'leave-group', by: 'm6', atMs: 8_000, durationMs: 5_000 },
    ],
    random: { everyMs: 4_000, kinds: ['leave-group'] },
  },
  faults: {
    random: {
      everyMs: 8_000,
      kinds: ['crash', 'pause'],
      targets: ['a member of billing', 'a member of shipping', 'm1', 'm5'],
      durationMs: [200, 6_000],
    },
  },
});
