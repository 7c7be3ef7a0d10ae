import { scenario } from 'ordeal';

export default scenario({
  name: 'platformatic-chaos',
  description:
    'Unmodified @platformatic/kafka produces, consumes in a group and runs admin requests ' +
    'while brokers and clients fail.',
  topics: [
    {
      name: 'orders',
      partitions: 3,
      replicationFactor: 3,
      configs: { 'min.insync.replicas': '2' },
    },
  ],
  workload: {
    client: 'platformatic',
    producers: 2,
    consumers: 1,
    recordsPerSecond: 20,
    idempotent: false,
    maxInFlight: 1,
    groups: [{ name: 'billing', members: 2 }],
  },
  // What was fetched before a rebalance is handed out behind it, and members join again for ever,
  // also without giving up what they have.
  mayBreak: ['nonmonotonic-poll', 'poll-skip', 'group-converges', 'exclusive-ownership'],
  phases: { warmUpMs: 8_000, chaosMs: 20_000 },
  faults: {
    random: {
      everyMs: 4_000,
      kinds: ['crash', 'pause', 'isolate', 'restart', 'lost-response', 'slow-network'],
      durationMs: [500, 8_000],
    },
  },
});
