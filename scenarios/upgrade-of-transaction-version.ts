import { scenario } from 'ordeal';

const setVersion = { kind: 'set-transaction-version', by: 'a1' } as const;

export default scenario({
  name: 'upgrade-of-transaction-version',
  description:
    'A cluster upgrades to transaction protocol v2 and back while producers write and ' +
    'brokers crash. Each producer switches between two transactions when it reconnects. No ' +
    'transaction is lost, torn or left open.',
  cluster: { settings: { transactionVersion: 0, transactionStateLogNumPartitions: 2 } },
  topics: [{ name: 'orders', partitions: 3, configs: { 'min.insync.replicas': '2' } }],
  workload: {
    producers: 4,
    consumers: 1,
    recordsPerSecond: 60,
    transactions: { records: 4, timeoutMs: 5_000 },
    requestTimeoutMs: 3_000,
    deliveryTimeoutMs: 15_000,
  },
  phases: { chaosMs: 40_000 },
  activities: {
    script: [
      { ...setVersion, atMs: 8_000, version: 2 },
      { ...setVersion, atMs: 20_000, version: 1, change: 'safeDowngrade' },
      { ...setVersion, atMs: 30_000, version: 2 },
    ],
  },
  faults: {
    random: {
      everyMs: 3_000,
      kinds: ['crash', 'restart', 'lost-response'],
      targets: ['transaction coordinator of p1', 'transaction coordinator of p2', 'p3'],
      durationMs: [200, 3_000],
    },
  },
});
