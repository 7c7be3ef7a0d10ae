import { scenario } from 'ordeal';

export default scenario({
  name: 'leader-crash',
  description:
    'Partition leaders crash and restart. Kafka acknowledges from the page cache, which ' +
    'survives a process crash. With RF 3 and min.insync.replicas 2, no number of crashes ' +
    'loses, duplicates or reorders a record.',
  topics: [{ name: 'orders', configs: { 'min.insync.replicas': '2' } }],
  phases: { chaosMs: 40_000 },
  limp: 'random',
  faults: {
    random: {
      everyMs: 6_000,
      kinds: ['crash'],
      targets: ['leader of orders-0', 'leader of orders-1', 'leader of orders-2'],
      durationMs: [200, 15_000],
    },
  },
});
