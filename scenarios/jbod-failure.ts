import { scenario } from 'ordeal';

export default scenario({
  name: 'jbod-failure',
  description:
    "One of a broker's three log directories fails. The broker continues with the others. " +
    'The affected partitions get new leaders immediately, and the replicas return when the ' +
    'broker restarts with a working disk.',
  cluster: { brokers: 4, logDirectories: 3, settings: { replicaLagTimeMaxMs: 2_000 } },
  topics: [{ name: 'orders', partitions: 12, configs: { 'min.insync.replicas': '2' } }],
  workload: { consumers: 1, recordsPerSecond: 60 },
  phases: { chaosMs: 40_000 },
  faults: {
    random: {
      everyMs: 5_000,
      kinds: ['failed-directory', 'crash', 'failed-sync'],
      durationMs: [1_000, 8_000],
    },
  },
});
