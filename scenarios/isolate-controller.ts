import { scenario } from 'ordeal';

export default scenario({
  name: 'isolate-controller',
  description:
    'The active controller is isolated repeatedly. It resigns when it loses contact with ' +
    'the majority, and another takes over with all committed metadata. No epoch has two ' +
    'leaders. Pre-vote stops the returning node from deposing its successor.',
  topics: [{ name: 'orders', configs: { 'min.insync.replicas': '2' } }],
  phases: { chaosMs: 45_000 },
  limp: 'random',
  faults: {
    random: {
      everyMs: 8_000,
      kinds: ['isolate', 'pause'],
      targets: ['controller'],
      durationMs: [1_000, 12_000],
    },
  },
});
