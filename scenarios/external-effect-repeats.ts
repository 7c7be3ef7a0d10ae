import { scenario } from 'ordeal';

export default scenario({
  name: 'external-effect-repeats',
  description:
    'Transactional consumers also cause an external effect for each order, such as ' +
    'charging a card. If one crashes before it commits, its results are aborted and ' +
    'written again, but the external effect happens twice.',
  cluster: {
    settings: {
      groupMinSessionTimeoutMs: 1_000,
      offsetsTopicNumPartitions: 2,
      transactionStateLogNumPartitions: 2,
    },
  },
  topics: [
    { name: 'orders', partitions: 3, configs: { 'min.insync.replicas': '2' } },
    { name: 'results', partitions: 2, configs: { 'min.insync.replicas': '2' } },
  ],
  workload: {
    producers: 1,
    consumers: 1,
    recordsPerSecond: 60,
    groups: [
      {
        name: 'billing',
        members: 2,
        topics: ['orders'],
        results: 'results',
        commits: 'with-results',
        sessionTimeoutMs: 2_000,
        heartbeatIntervalMs: 500,
      },
    ],
  },
  // A transaction takes a while, so that some die within one.
  network: { latencyUs: 20_000 },
  phases: { chaosMs: 20_000 },
  faults: {
    script: [
      // The others may all fall between two transactions.
      {
        kind: 'crash',
        target: 'every member of billing',
        atMs: 4_000,
        when: { event: 'transaction-ongoing' },
        durationMs: 500,
      },
      { kind: 'crash', target: 'm2', atMs: 8_100, durationMs: 500 },
      { kind: 'crash', target: 'm1', atMs: 12_200, durationMs: 500 },
      { kind: 'crash', target: 'm2', atMs: 16_300, durationMs: 500 },
    ],
  },
  breaks: 'processed-once',
});
