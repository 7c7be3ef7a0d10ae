import { scenario } from 'ordeal';

export default scenario({
  name: 'acks-one-loses-writes',
  description:
    'Producers with acks=1 write to a leader that is isolated from its followers. acks=1 ' +
    'guarantees only that the leader has the record. The other brokers elect a new leader, ' +
    'and the old one truncates the records that only it had, so acknowledged writes are ' +
    'lost.',
  topics: [{ name: 'orders', configs: { 'min.insync.replicas': '2' } }],
  workload: { acks: 1, idempotent: false, maxInFlight: 1 },
  phases: { chaosMs: 35_000, calmMs: 20_000 },
  faults: {
    script: [
      {
        kind: 'isolate',
        atMs: 2_000,
        target: 'leader of orders-0',
        durationMs: 16_000,
        from: 'nodes',
      },
    ],
  },
  breaks: 'lost-write',
});
