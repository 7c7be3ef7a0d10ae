import { scenario } from 'ordeal';

export default scenario({
  name: 'zombie-producer',
  description:
    'Producers pause in the middle of a transaction for longer than its timeout, then ' +
    'continue. The cluster has aborted the transaction and fenced them. None of their ' +
    'writes counts, and a new producer takes over.',
  cluster: {
    settings: {
      transactionStateLogNumPartitions: 2,
      transactionAbortTimedOutTransactionCleanupIntervalMs: 500,
    },
  },
  topics: [{ name: 'orders', partitions: 3, configs: { 'min.insync.replicas': '2' } }],
  workload: {
    consumers: 1,
    recordsPerSecond: 60,
    transactions: {
      records: 8,
      abortPerMille: 0,
      timeoutMs: 1_000,
      disruptions: { everyMs: 4_000, kinds: ['stall', 'zombie', 'abandon'] },
    },
    requestTimeoutMs: 3_000,
    deliveryTimeoutMs: 15_000,
  },
  phases: { chaosMs: 30_000 },
  faults: {
    random: {
      everyMs: 3_000,
      kinds: ['pause'],
      targets: ['p1', 'p2', 'p3'],
      durationMs: [2_000, 6_000],
    },
  },
});
