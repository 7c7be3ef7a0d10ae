import { scenario } from 'ordeal';

export default scenario({
  name: 'both-protocols',
  description:
    'Old and new clients write transactions to one cluster while its machines fail. Old ' +
    'clients add each partition to the transaction themselves. For new clients the leader ' +
    'does it, and every transaction gets a new epoch.',
  cluster: { settings: { transactionStateLogNumPartitions: 2 } },
  topics: [{ name: 'orders', partitions: 4, configs: { 'min.insync.replicas': '2' } }],
  workload: {
    producers: 4,
    consumers: 1,
    recordsPerSecond: 60,
    transactions: { records: 4, timeoutMs: 5_000 },
    each: [1, 2, 1, 2].map((protocol) => {
      return { transactions: { records: 4, timeoutMs: 5_000, protocol: protocol as 1 | 2 } };
    }),
    requestTimeoutMs: 3_000,
    deliveryTimeoutMs: 15_000,
  },
  phases: { chaosMs: 30_000 },
  faults: {
    random: {
      everyMs: 4_000,
      kinds: ['crash', 'restart', 'pause', 'isolate', 'lost-response'],
      durationMs: [200, 8_000],
    },
  },
});
