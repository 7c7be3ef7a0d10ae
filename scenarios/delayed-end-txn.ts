import { scenario } from 'ordeal';

export default scenario({
  name: 'delayed-end-txn',
  description:
    'Slow producer connections deliver EndTxn requests late. By then the producer has ' +
    'reconnected, retried and begun its next transaction. The late request must not end ' +
    'that transaction.',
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
      kinds: ['slow-connection', 'lost-response'],
      targets: ['p1', 'p2'],
      durationMs: [500, 3_000],
    },
  },
});
