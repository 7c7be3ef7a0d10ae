import { scenario } from 'ordeal';

export default scenario({
  name: 'paused-leader',
  description:
    'Leaders pause, as in a long garbage collection, and then continue. Leader epochs and ' +
    'broker epochs fence them. A resumed leader may still respond, but it cannot ' +
    'acknowledge records that its successor lacks.',
  topics: [{ name: 'orders', configs: { 'min.insync.replicas': '2' } }],
  phases: { chaosMs: 45_000 },
  limp: 'random',
  faults: {
    random: {
      everyMs: 7_000,
      kinds: ['pause'],
      targets: ['leader of orders-0', 'leader of orders-1', 'controller', 'a follower of orders-2'],
      durationMs: [500, 20_000],
    },
  },
});
