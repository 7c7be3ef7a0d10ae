import { scenario } from 'ordeal';

export default scenario({
  name: 'transactional-chaos',
  description:
    'Producers commit and abort transactions while machines crash, pause and are isolated. ' +
    'read_committed consumers see all of a transaction or none of it, and no transaction ' +
    'hangs.',
  topics: [{ name: 'orders', partitions: 4, configs: { 'min.insync.replicas': '2' } }],
  cluster: { settings: { transactionStateLogNumPartitions: 2 } },
  workload: {
    recordsPerSecond: 60,
    transactions: {
      records: 4,
      timeoutMs: 5_000,
      disruptions: { everyMs: 6_000, kinds: ['stall', 'zombie', 'empty'] },
    },
    requestTimeoutMs: 5_000,
    deliveryTimeoutMs: 20_000,
  },
  phases: { chaosMs: 30_000 },
  faults: {
    random: {
      everyMs: 3_000,
      kinds: ['crash', 'restart', 'pause', 'isolate', 'one-way-partition', 'lost-response'],
    },
  },
});
