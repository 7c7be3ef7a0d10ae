import { scenario } from 'ordeal';

export default scenario({
  name: 'transactions-steady',
  description:
    'Producers commit and abort transactions without faults. Committed transactions are ' +
    'read promptly and completely, and aborted ones are never read.',
  cluster: { settings: { transactionStateLogNumPartitions: 2 } },
  topics: [{ name: 'orders', partitions: 3, configs: { 'min.insync.replicas': '2' } }],
  workload: { consumers: 1, recordsPerSecond: 60, transactions: { records: 4 } },
  phases: { chaosMs: 20_000 },
});
