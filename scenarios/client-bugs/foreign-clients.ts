import { scenario } from 'ordeal';

export default scenario({
  name: 'foreign-clients',
  description: 'A leader crashes while kafkajs sends and reads; then its consumers are closed.',
  topics: [{ name: 'orders', partitions: 3, configs: { 'min.insync.replicas': '2' } }],
  workload: {
    client: 'kafkajs',
    producers: 2,
    consumers: 0,
    recordsPerSecond: 20,
    idempotent: false,
    maxInFlight: 1,
    groups: [{ name: 'billing', members: 2 }],
  },
  phases: { warmUpMs: 8_000, chaosMs: 8_000, calmMs: 3_000 },
  faults: {
    script: [{ atMs: 0, kind: 'crash', target: 'leader of orders-0', durationMs: 3_000 }],
  },
});
