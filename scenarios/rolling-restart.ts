import { scenario } from 'ordeal';

export default scenario({
  name: 'rolling-restart',
  description:
    'Each broker in turn shuts down cleanly and restarts, as in an upgrade. A controlled ' +
    'shutdown first moves leadership away and flushes the logs. No send fails, and nothing ' +
    'is lost, duplicated or reordered.',
  topics: [{ name: 'orders', configs: { 'min.insync.replicas': '2' } }],
  phases: { chaosMs: 45_000 },
  limp: 'random',
  faults: {
    script: [
      { kind: 'restart', atMs: 1_000, target: 'b1', durationMs: 1_000 },
      { kind: 'restart', atMs: 16_000, target: 'b2', durationMs: 1_000 },
      { kind: 'restart', atMs: 31_000, target: 'b3', durationMs: 1_000 },
    ],
  },
});
