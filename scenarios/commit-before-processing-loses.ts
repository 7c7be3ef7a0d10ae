import { scenario } from 'ordeal';

export default scenario({
  name: 'commit-before-processing-loses',
  description:
    'Consumers that commit before processing crash after the commit. This is at-most-once ' +
    'delivery: the next owner starts at the committed offset, and some records are never ' +
    'processed.',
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
        commits: 'before',
        processingMs: 500,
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
  breaks: 'processed-at-least-once',
});
