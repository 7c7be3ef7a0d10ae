import { expect, it } from 'vitest';
import { describeLogDirsApi } from '../../../src/kafka/protocol/apis/35-describe-log-dirs.ts';
import { TestCluster } from './cluster.ts';

it('a broker tells how large its replicas are', async () => {
  const cluster = new TestCluster();
  await cluster.allBrokersLive();
  await cluster.createTopic('orders', 2, 3);
  await cluster.createTopic('audit', 1, 3);
  const leader = await cluster.leaderOf('orders', 0);
  await cluster.produce(leader, 'orders', 0, ['a', 'b', 'c']);
  const asked = async (
    version: number,
    topics: { topic: string; partitions: number[] }[] | null,
  ) => {
    const { results } = await cluster.call(leader, describeLogDirsApi, version, { topics });
    expect(results).toHaveLength(1);
    expect(results[0]!.logDir).not.toBe('');
    return results[0]!.topics.map(({ name, partitions }) => {
      const sizes = partitions.map(({ partitionSize }) => partitionSize > 0);
      return [name, ...sizes];
    });
  };
  expect(await asked(4, null)).toEqual([
    ['orders', true, false],
    ['audit', false],
  ]);
  expect(await asked(1, [{ topic: 'orders', partitions: [1, 7] }])).toEqual([['orders', false]]);
  const twice = [0, 1].map((index) => ({ topic: 'orders', partitions: [index] }));
  expect(await asked(4, twice)).toEqual([['orders', true, false]]);
  expect(await asked(3, [{ topic: 'nothing', partitions: [0] }])).toEqual([]);
});
