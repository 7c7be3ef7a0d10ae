import { scenario } from 'ordeal';

const throttle = 60_000;

export default scenario({
  name: 'throttled-reassignment',
  description:
    'A broker joins and leaves again, with its reassignments throttled to 60 kB/s. No broker ' +
    'exceeds the rate, in-sync replicas are not slowed down, and both moves complete with the ' +
    'throttle in force, although a leader crashes during each.',
  // Small fetches let the throttle act many times during a move.
  cluster: { spareBrokers: 1, settings: { replicaFetchMaxBytes: 8_192 } },
  topics: [{ name: 'orders', partitions: 4, configs: { 'min.insync.replicas': '2' } }],
  workload: { recordsPerSecond: 20, recordBytes: 1_000, consumers: 1 },
  phases: { warmUpMs: 30_000, chaosMs: 60_000 },
  activities: {
    script: [
      { kind: 'add-broker', by: 'a1', atMs: 0, broker: 4, throttle },
      { kind: 'remove-broker', by: 'a1', atMs: 25_000, broker: 4, throttle },
    ],
  },
  faults: {
    script: [
      { kind: 'crash', atMs: 4_000, target: 'leader of orders-0', durationMs: 2_000 },
      { kind: 'crash', atMs: 30_000, target: 'leader of orders-1', durationMs: 2_000 },
    ],
  },
});
