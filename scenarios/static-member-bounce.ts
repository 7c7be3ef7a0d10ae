import { scenario } from 'ordeal';

export default scenario({
  name: 'static-member-bounce',
  description:
    'Static members restart, usually within their session timeout. Such a member keeps its ' +
    'partitions without a rebalance (KIP-345). A member that stays away longer is replaced.',
  cluster: {
    settings: {
      groupMinSessionTimeoutMs: 1_000,
      groupInitialRebalanceDelayMs: 300,
      groupConsumerSessionTimeoutMs: 6000,
      groupConsumerHeartbeatIntervalMs: 500,
      offsetsTopicNumPartitions: 4,
      topicDefaults: { minInsyncReplicas: 2 },
    },
  },
  topics: [{ name: 'orders', configs: { 'min.insync.replicas': '2' } }],
  workload: {
    groups: [
      { name: 'billing', protocol: 'classic', static: true },
      { name: 'shipping', protocol: 'consumer', static: true },
    ],
  },
  phases: { chaosMs: 40_000 },
  faults: {
    random: {
      everyMs: 3_000,
      kinds: ['crash', 'restart'],
      targets: ['m1', 'm2', 'm3', 'm4', 'm5', 'm6'],
      durationMs: [100, 7_000],
    },
  },
});
