import { scenario } from 'ordeal';

export default scenario({
  name: 'power-loss',
  description:
    'One machine at a time loses power and its unsynced data. Every acknowledged record is ' +
    'on at least two machines. The restarted broker leaves the ISR and fetches what it ' +
    'lost. The next power loss waits until it has caught up.',
  topics: [{ name: 'orders', configs: { 'min.insync.replicas': '2' } }],
  phases: { chaosMs: 60_000 },
  limp: 'random',
  faults: {
    random: { everyMs: 14_000, kinds: ['power-loss'], durationMs: [500, 10_000] },
  },
});
