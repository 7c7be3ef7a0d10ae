import { scenario } from 'ordeal';

export default scenario({
  name: 'disk-full-and-back',
  description:
    "A broker's disk fills up and later has space again. A broker that cannot write its " +
    'log halts, and its partitions move to other brokers. When space is available, it ' +
    'recovers and catches up.',
  topics: [{ name: 'orders', configs: { 'min.insync.replicas': '2' } }],
  phases: { chaosMs: 45_000 },
  limp: 'random',
  faults: {
    random: { everyMs: 12_000, kinds: ['full-disk'], durationMs: [2_000, 15_000] },
  },
});
