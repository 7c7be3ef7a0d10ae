import { aggregate, scenario } from 'ordeal';

export default scenario({
  name: 'page-views',
  description: 'Every view is counted once.',
  machines: { counter: { entry: new URL('./count.mjs', import.meta.url), count: 2 } },
  topics: [{ name: 'views' }, { name: 'counts' }],
  load: [{ topic: 'views', record: (n) => ({ key: `u${n % 7}`, value: { page: `p${n % 5}` } }) }],
  expect: [
    aggregate({
      from: 'views',
      to: 'counts',
      key: (record) => JSON.parse(record.value).page,
      compute: 'count',
      delivery: 'exactly-once',
    }),
  ],
});
