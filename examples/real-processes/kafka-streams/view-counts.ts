import { aggregate, scenario } from 'ordeal';
import { BUG } from '../billing.ts';

export default scenario({
  name: 'view-counts',
  description: 'Every view is counted exactly once.',
  machines: {
    counter: {
      command: ['java', '-jar', 'target/views.jar'],
      cwd: new URL('.', import.meta.url),
      env: { BUG },
    },
  },
  topics: [{ name: 'views' }, { name: 'counts' }],
  load: [{ topic: 'views', perSecond: 5, record: (n) => ({ key: `page-${n % 5}`, value: { n } }) }],
  expect: [aggregate({ from: 'views', to: 'counts', compute: 'count', delivery: 'exactly-once' })],
  phases: { chaosMs: 30_000, calmMs: 2_000 },
});
