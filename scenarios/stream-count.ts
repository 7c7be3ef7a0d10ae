import { aggregate, scenario } from 'ordeal';
import { cluster, faults, field, topics } from './streams/shared.ts';

export default scenario({
  name: 'stream-count',
  description:
    'Two instances regroup page views by page and count them. The counts stay exact while ' +
    'instances and brokers crash, pause, restart and lose power.',
  cluster,
  brokerChecks: true,
  machines: { app: { entry: new URL('./streams/count.mjs', import.meta.url), count: 2 } },
  topics: topics(3, 'views', 'counts'),
  load: [
    {
      topic: 'views',
      perSecond: 10,
      record: (n, { random }) => ({
        key: `user${n % 11}`,
        value: { page: `page${Math.floor(random() * 8)}` },
      }),
    },
  ],
  expect: [
    aggregate({
      from: 'views',
      to: 'counts',
      key: field('page'),
      compute: 'count',
      delivery: 'exactly-once',
    }),
  ],
  phases: { chaosMs: 30_000 },
  faults,
  // The trigger of the scripted restart does not fire in every seed.
  acceptGaps: ['fault-without-effect'],
});
