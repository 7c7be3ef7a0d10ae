import { scenario } from 'ordeal';

export default scenario({
  name: 'coordinator-failover',
  description:
    'Group coordinators crash, restart, pause and are isolated under load. Another broker ' +
    'loads their state and continues. Committed offsets survive, live members stay in ' +
    'their group, and a deposed coordinator decides nothing.',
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
      { name: 'billing', protocol: 'classic', commitEveryMs: 100 },
      { name: 'shipping', protocol: 'consumer', commitEveryMs: 100 },
    ],
  },
  phases: { chaosMs: 40_000 },
  faults: {
    random: {
      everyMs: 5_000,
      kinds: ['crash', 'restart', 'pause', 'isolate'],
      targets: ['coordinator of billing', 'coordinator of shipping'],
      durationMs: [200, 12_000],
    },
  },
});
