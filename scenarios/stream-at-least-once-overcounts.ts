import { aggregate, scenario } from 'ordeal';
import { cluster, field, topics } from './streams/shared.ts';

export default scenario({
  name: 'stream-at-least-once-overcounts',
  description:
    'An at-least-once count crashes after it writes and before it commits its offsets. The ' +
    'records are delivered again and counted twice.',
  cluster,
  brokerChecks: true,
  machines: {
    app: {
      entry: new URL('./streams/count.mjs', import.meta.url),
      count: 2,
      env: { GUARANTEE: 'at_least_once' },
      catchUpWithinMs: 30_000,
    },
  },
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
  faults: {
    script: ['app1', 'app2', 'app1', 'app2'].map((target, n) => ({
      kind: 'crash' as const,
      target,
      atMs: 2_000 + n * 8_000,
      durationMs: 500,
      when: { event: 'produce-response' as const, of: target },
    })),
  },
  breaks: 'aggregate-result',
});
