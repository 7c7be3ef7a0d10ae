import { scenario } from 'ordeal';

export default scenario({
  name: 'latest-reset-skips-new-partitions',
  description:
    'A topic gets more partitions while a group with auto.offset.reset=latest consumes it. ' +
    'Restarted producers write to the new partitions before the group discovers them. The ' +
    'group starts at their end and never processes the first records.',
  cluster: { settings: { groupInitialRebalanceDelayMs: 300, offsetsTopicNumPartitions: 2 } },
  topics: [{ name: 'orders', partitions: 2, configs: { 'min.insync.replicas': '2' } }],
  workload: {
    consumers: 0,
    groups: [{ name: 'billing', autoOffsetReset: 'latest', metadataMaxAgeMs: 10_000 }],
  },
  phases: { chaosMs: 12_000 },
  activities: {
    script: [{ kind: 'add-partitions', by: 'a1', atMs: 0, topic: 'orders', partitions: 4 }],
  },
  faults: { script: [{ kind: 'restart', atMs: 1_000, target: 'p1', durationMs: 100 }] },
  breaks: 'processed-at-least-once',
});
