import { scenario } from 'ordeal';

export default scenario({
  name: 'kafkajs-chaos',
  description:
    'Unmodified kafkajs produces, consumes in a group and runs admin requests while ' +
    'brokers and clients fail.',
  topics: [
    {
      name: 'orders',
      partitions: 3,
      replicationFactor: 3,
      configs: { 'min.insync.replicas': '2' },
    },
  ],
  workload: {
    client: 'kafkajs',
    producers: 2,
    consumers: 1,
    recordsPerSecond: 20,
    idempotent: false,
    maxInFlight: 1,
    groups: [{ name: 'billing', members: 2 }],
  },
  // A consumer that stops while its fetchers are made anew turns for ever; and one that hears
  // nothing of its coordinator goes on beyond its session, for it never looks at the clock.
  mayBreak: ['no-busy-loop', 'no-silent-zombie'],
  phases: { warmUpMs: 8_000, chaosMs: 20_000 },
  faults: {
    random: {
      everyMs: 4_000,
      kinds: ['crash', 'pause', 'isolate', 'restart', 'lost-response', 'slow-network'],
      durationMs: [500, 8_000],
    },
  },
});
