import { scenario } from 'ordeal';

export default scenario({
  name: 'partition-leader',
  description:
    'Leaders are isolated from the other nodes, and some from their clients too. An ' +
    'isolated leader cannot advance the high watermark, so its new records are never ' +
    'acknowledged. It truncates them when it follows the new leader.',
  topics: [{ name: 'orders', configs: { 'min.insync.replicas': '2' } }],
  phases: { chaosMs: 45_000 },
  limp: 'random',
  faults: {
    random: {
      everyMs: 10_000,
      kinds: ['isolate', 'split', 'bridge', 'majority-ring'],
      targets: ['leader of orders-0', 'leader of orders-1', 'leader of orders-3'],
      durationMs: [500, 20_000],
    },
  },
});
