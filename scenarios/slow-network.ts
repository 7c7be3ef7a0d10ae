import { scenario } from 'ordeal';

export default scenario({
  name: 'slow-network',
  description:
    'Links become slow, or hold their bytes and deliver them later. Requests time out and ' +
    'are retried while the originals still arrive. Sequence numbers and epochs prevent ' +
    'duplicates and reordering.',
  topics: [{ name: 'orders', configs: { 'min.insync.replicas': '2' } }],
  phases: { chaosMs: 45_000 },
  workload: { requestTimeoutMs: 4_000 },
  faults: {
    random: {
      everyMs: 7_000,
      kinds: ['slow-network', 'clog', 'swizzle'],
      durationMs: [500, 14_000],
    },
  },
});
