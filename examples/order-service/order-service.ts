import { scenario } from 'ordeal';
import { owed } from './owed.ts';

export default scenario({
  name: 'order-service',
  description: 'Services and brokers fail while customers order. Each order is paid exactly once.',
  topics: [
    { name: 'orders', partitions: 3, configs: { 'min.insync.replicas': '2' } },
    { name: 'payments', partitions: 3, configs: { 'min.insync.replicas': '2' } },
  ],
  machines: {
    shop: {
      entry: new URL('./shop.mjs', import.meta.url),
      env: { SERVICES: 'service1,service2' },
    },
    service: { entry: new URL('./service.mjs', import.meta.url), count: 2 },
  },
  workload: { producers: 0, consumers: 0, isolation: 'read_committed' },
  phases: { warmUpMs: 8_000, chaosMs: 25_000, calmMs: 15_000 },
  faults: {
    random: {
      everyMs: 5_000,
      kinds: ['crash', 'pause', 'isolate'],
      targets: ['service1', 'service2', 'leader of payments-0'],
    },
  },
  checks: owed,
  // Its own checks look for lost orders, so it has no `expect`.
  acceptGaps: ['loss-not-checked'],
});
