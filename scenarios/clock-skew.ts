import { scenario } from 'ordeal';

export default scenario({
  name: 'clock-skew',
  description:
    'Wall clocks jump by up to an hour and clocks drift by up to five percent. Wall time ' +
    'is used only for record timestamps. Leadership, sessions and the quorum use monotonic ' +
    'time, and their timeouts tolerate the drift.',
  topics: [{ name: 'orders', configs: { 'min.insync.replicas': '2' } }],
  phases: { chaosMs: 40_000 },
  limp: 'random',
  faults: {
    random: { everyMs: 5_000, kinds: ['clock-jump', 'clock-drift'], durationMs: [2_000, 20_000] },
  },
});
