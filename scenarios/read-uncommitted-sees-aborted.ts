import { scenario } from 'ordeal';

export default scenario({
  name: 'read-uncommitted-sees-aborted',
  description:
    'Producers abort some transactions while consumers use read_uncommitted. That is ' +
    "Kafka's default isolation level, and it returns the records of aborted transactions.",
  cluster: { settings: { transactionStateLogNumPartitions: 2 } },
  topics: [{ name: 'orders', partitions: 2 }],
  workload: {
    consumers: 1,
    recordsPerSecond: 30,
    transactions: { records: 3, abortPerMille: 500 },
    isolation: 'read_uncommitted',
  },
  phases: { chaosMs: 10_000 },
  breaks: 'aborted-read',
});
