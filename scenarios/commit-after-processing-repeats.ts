import { scenario } from 'ordeal';

export default scenario({
  name: 'commit-after-processing-repeats',
  description:
    'Consumers that commit after processing crash before the commit. This is at-least-once ' +
    'delivery: the next owner starts at the committed offset and processes some records ' +
    'again.',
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
  topics: [{ name: 'orders', configs: { 'min.insync.replicas': '2' } }],
  workload: {
    groups: [
      {
        name: 'billing',
        commits: 'after',
        commitEveryMs: 2_000,
        sessionTimeoutMs: 3_000,
        heartbeatIntervalMs: 300,
      },
    ],
  },
  phases: { chaosMs: 20_000 },
  faults: {
    script: [
      { kind: 'crash', atMs: 3_000, target: 'every member of billing', durationMs: 4_000 },
      { kind: 'crash', atMs: 12_000, target: 'every member of billing', durationMs: 2_000 },
    ],
  },
  breaks: 'processed-once',
});
