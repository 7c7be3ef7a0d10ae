import { scenario } from 'ordeal';

export default scenario({
  name: 'coordinator-failover-in-commit',
  description:
    'Transaction coordinators crash, pause and are isolated while transactions end. The ' +
    'next coordinator completes every decided transaction, so none is partly committed and ' +
    'none hangs.',
  cluster: {
    settings: {
      transactionStateLogNumPartitions: 2,
      transactionAbortTimedOutTransactionCleanupIntervalMs: 1_000,
    },
  },
  topics: [{ name: 'orders', partitions: 4, configs: { 'min.insync.replicas': '2' } }],
  workload: {
    consumers: 1,
    recordsPerSecond: 60,
    transactions: { records: 4, timeoutMs: 5_000 },
    requestTimeoutMs: 3_000,
    deliveryTimeoutMs: 15_000,
  },
  phases: { chaosMs: 30_000 },
  faults: {
    random: {
      everyMs: 4_000,
      kinds: ['crash', 'restart', 'pause', 'isolate'],
      targets: ['transaction coordinator of p1', 'transaction coordinator of p2'],
      durationMs: [200, 8_000],
    },
  },
});
