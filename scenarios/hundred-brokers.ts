import { scenario } from 'ordeal';

export default scenario({
  name: 'hundred-brokers',
  description:
    'A hundred brokers in five racks hold a thousand partitions. A leader crashes, the ' +
    'controller is isolated, and a rack of twenty brokers restarts. Nothing is lost, duplicated ' +
    'or reordered. A trial is slow, so this scenario runs only when it is named.',
  cluster: { brokers: 100, controllers: 3, racks: ['r1', 'r2', 'r3', 'r4', 'r5'] },
  topics: Array.from({ length: 10 }, (_, index) => ({
    name: `events${index}`,
    partitions: 100,
    configs: { 'min.insync.replicas': '2' },
  })),
  workload: { recordsPerSecond: 100, keysPerProducer: 1_000, consumers: 1 },
  phases: { chaosMs: 25_000 },
  faults: {
    script: [
      { kind: 'crash', atMs: 1_000, target: 'leader of events0-0', durationMs: 12_000 },
      { kind: 'isolate', atMs: 6_000, target: 'controller', durationMs: 5_000 },
      { kind: 'restart', atMs: 16_000, target: 'rack r3', durationMs: 4_000 },
    ],
  },
});
