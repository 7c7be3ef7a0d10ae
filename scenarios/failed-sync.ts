import { scenario } from 'ordeal';

export default scenario({
  name: 'failed-sync',
  description:
    'A sync fails occasionally, and the unsynced pages are lost from the page cache. The ' +
    'broker cannot trust its log and exits. After the restart it recovers from disk, ' +
    'leaves the ISR and fetches the missing records.',
  topics: [{ name: 'orders', configs: { 'min.insync.replicas': '2', 'flush.messages': '10' } }],
  workload: { consumers: 1 },
  phases: { chaosMs: 40_000 },
  faults: {
    random: { everyMs: 6_000, kinds: ['failed-sync', 'crash'], durationMs: [500, 6_000] },
  },
});
