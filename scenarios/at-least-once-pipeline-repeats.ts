import { scenario } from 'ordeal';

export default scenario({
  name: 'at-least-once-pipeline-repeats',
  description:
    'Consumers write a result for each order with an idempotent producer, then commit. If ' +
    'one crashes between the two steps, its successor writes the same results again. Only ' +
    'a transaction makes both steps atomic.',
  cluster: { settings: { groupMinSessionTimeoutMs: 1_000, offsetsTopicNumPartitions: 2 } },
  topics: [
    { name: 'orders', partitions: 3, configs: { 'min.insync.replicas': '2' } },
    { name: 'results', partitions: 2, configs: { 'min.insync.replicas': '2' } },
  ],
  workload: {
    producers: 1,
    consumers: 1,
    recordsPerSecond: 60,
    groups: [
      {
        name: 'billing',
        members: 2,
        topics: ['orders'],
        results: 'results',
        commits: 'after',
        commitEveryMs: 2_000,
        sessionTimeoutMs: 2_000,
        heartbeatIntervalMs: 500,
      },
    ],
  },
  phases: { chaosMs: 20_000 },
  faults: {
    script: [
      { kind: 'crash', target: 'm1', atMs: 3_500, durationMs: 1_000 },
      { kind: 'crash', target: 'm2', atMs: 9_500, durationMs: 1_000 },
    ],
  },
  breaks: 'exactly-once',
});
