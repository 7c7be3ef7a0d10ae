// @slowest
/** `groupBy` of @kafkats/flow 0.12 does not repartition, so each instance counts its own share. */
import { expect, it } from 'vitest';
import { aggregate, trial } from '../src/index.ts';
import { base, topics } from './kafka-services/kit.ts';

async function countOn(count: number) {
  const entry = new URL('./kafka-services/results/kafkats-count.mjs', import.meta.url);
  const record = (n: number) => ({ key: `user${n % 11}`, value: { page: `page${n % 3}` } });
  const key = ({ value }) => JSON.parse(value).page;
  const { result } = await trial(
    {
      ...base,
      topics: topics('views', 'counts'),
      machines: { app: { entry, count, catchUpWithinMs: 10_000 } },
      load: [{ topic: 'views', perSecond: 40, count: 150, record }],
      expect: [aggregate({ from: 'views', to: 'counts', key, compute: 'count' })],
    },
    { seed: 1 },
  );
  return result;
}

it('finds that two instances undercount without any fault', async () => {
  const { violations } = await countOn(2);
  expect(violations).toMatchObject([
    { property: 'aggregate-result', about: { cause: 'undercounted', expected: '50' } },
  ]);
});

it('passes one instance', async () => {
  expect(await countOn(1)).toMatchObject({ verdict: 'pass', violations: [] });
});
