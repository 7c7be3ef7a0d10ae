import { scenario } from 'ordeal';

const configs = { 'min.insync.replicas': '2' };

export default scenario({
  name: 'upgrade',
  description:
    'An exactly-once pipeline runs under faults, for an upgrade of Apache Kafka. With --kafka ' +
    '3.9:4.4 or 4.3:4.4, the nodes are rolled to the new release meanwhile, and its features are raised.',
  cluster: { settings: { offsetsTopicNumPartitions: 2, transactionStateLogNumPartitions: 2 } },
  topics: ['orders', 'results'].map((name) => ({ name, partitions: 3, configs })),
  workload: {
    producers: 1,
    consumers: 1,
    recordsPerSecond: 5,
    transactions: { records: 5 },
    groups: [
      {
        name: 'billing',
        members: 2,
        protocol: 'classic',
        topics: ['orders'],
        results: 'results',
        commits: 'with-results',
      },
    ],
  },
  phases: { warmUpMs: 5_000, chaosMs: 25_000, calmMs: 3_000 },
  faults: { random: { everyMs: 8_000, kinds: ['crash', 'pause', 'isolate', 'lost-response'] } },
});
