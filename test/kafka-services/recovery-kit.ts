import { base, order, paid } from './kit.ts';

/** One broker and a slow load make 15 virtual minutes cheap. */
export const small = {
  cluster: { ...base.cluster, brokers: 1 },
  topics: ['orders', 'payments'].map((name) => ({
    name,
    partitions: 2,
    replicationFactor: 1,
    configs: { 'min.insync.replicas': '1' },
  })),
  load: [{ topic: 'orders', perSecond: 1, record: order }],
  expect: paid(),
};
/** The kit states a short `catchUpWithinMs`. This gives a service the default long wait. */
export const patient = { catchUpWithinMs: undefined };
export const hasGap = { verdict: 'inconclusive', found: [] };
export const pause = { kind: 'pause', target: 'billing', atMs: 4_000, durationMs: 3_000 };
export const restart = { kind: 'restart', target: 'billing', atMs: 120_000 };

/** Returns a function that says whether this process has been paused. */
export function watchPause({ host, sleep }) {
  let wasPaused = false;
  void (async () => {
    while (!wasPaused) {
      const beforeUs = host.clock.monotonicUs();
      await sleep(500);
      wasPaused = host.clock.monotonicUs() - beforeUs > 2_000_000;
    }
  })();
  return () => wasPaused;
}
