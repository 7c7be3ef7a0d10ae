import { scenario } from 'ordeal';

export default scenario({
  name: 'delayed-marker',
  description:
    'Slow coordinator connections deliver transaction markers late. By then the producer ' +
    'has begun its next transaction, which must continue and end as the producer requests.',
  cluster: { settings: { transactionStateLogNumPartitions: 2 } },
  topics: [{ name: 'orders', partitions: 3, configs: { 'min.insync.replicas': '2' } }],
  workload: {
    producers: 2,
    consumers: 1,
    recordsPerSecond: 40,
    transactions: { records: 3, timeoutMs: 5_000 },
    requestTimeoutMs: 500,
    deliveryTimeoutMs: 10_000,
  },
  phases: { chaosMs: 20_000 },
  faults: {
    random: {
      everyMs: 1_000,
      kinds: ['slow-connection', 'lost-response', 'crash'],
      targets: ['transaction coordinator of p1', 'transaction coordinator of p2'],
      durationMs: [500, 3_000],
    },
  },
});
