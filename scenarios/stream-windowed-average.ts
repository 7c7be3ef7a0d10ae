import { aggregate, scenario } from 'ordeal';
import { cluster, faults, field, topics } from './streams/shared.ts';

export default scenario({
  name: 'stream-windowed-average',
  description:
    'Two instances average readings that arrive out of order, some too late. Each window gets ' +
    'one exact result while instances and brokers crash, pause, restart and lose power.',
  cluster,
  brokerChecks: true,
  machines: { app: { entry: new URL('./streams/average.mjs', import.meta.url), count: 2 } },
  topics: topics(3, 'readings', 'averages'),
  load: [
    {
      topic: 'readings',
      perSecond: 10,
      record: (n, { random, nowMs }) => ({
        key: `sensor${n % 7}`,
        value: {
          at: Math.floor(nowMs - random() * 3_000),
          degrees: Math.floor(random() * 1_000) / 10,
        },
      }),
    },
  ],
  expect: [
    aggregate({
      from: 'readings',
      to: 'averages',
      time: field('at'),
      compute: { average: field('degrees') },
      window: { sizeMs: 5_000, graceMs: 1_000 },
      emit: 'on-close',
      delivery: 'exactly-once',
    }),
  ],
  phases: { chaosMs: 30_000 },
  faults,
  // The trigger of the scripted restart does not fire in every seed.
  acceptGaps: ['fault-without-effect'],
});
