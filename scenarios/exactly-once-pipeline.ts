import { scenario } from 'ordeal';

export default scenario({
  name: 'exactly-once-pipeline',
  description:
    'Three consumers write a result for each order and commit in one transaction, while ' +
    'they and the brokers crash. Each order has exactly one result.',
  topics: [
    { name: 'orders', partitions: 4, configs: { 'min.insync.replicas': '2' } },
    { name: 'results', partitions: 3, configs: { 'min.insync.replicas': '2' } },
  ],
  cluster: { settings: { offsetsTopicNumPartitions: 2, transactionStateLogNumPartitions: 2 } },
  workload: {
    producers: 1,
    consumers: 1,
    recordsPerSecond: 40,
    groups: [
      {
        name: 'billing',
        members: 3,
        topics: ['orders'],
        results: 'results',
        commits: 'with-results',
        maxPollRecords: 10,
        transactionTimeoutMs: 3_000,
        transactionStallEveryMs: 10_000,
      },
    ],
  },
  phases: { chaosMs: 30_000 },
  faults: {
    random: { everyMs: 4_000, kinds: ['crash', 'restart', 'pause', 'isolate', 'lost-response'] },
  },
});
