import { expect, it } from 'vitest';
import type { BrokerContext } from '../../../src/kafka/broker/context.ts';
import type { Log } from '../../../src/kafka/log/log.ts';
import { alterReplicaLogDirsApi } from '../../../src/kafka/protocol/apis/34-alter-replica-log-dirs.ts';
import { describeLogDirsApi } from '../../../src/kafka/protocol/apis/35-describe-log-dirs.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import type { ReplicaStore } from '../../../src/kafka/replication/directories/replica-store.ts';
import type { Partition } from '../../../src/kafka/replication/partition.ts';
import { answerTo, configOf, contextWith, standIn } from './ask.ts';
import { TestCluster } from './cluster.ts';

type Replicas = BrokerContext['replicas'];
type Move = NonNullable<ReturnType<Replicas['moveOf']>>;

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

it('a replica lags behind what is committed, its copy on the move behind the replica', () => {
  const storeAt = (path: string, hasFailed = false) => standIn<ReplicaStore>({ path, hasFailed });
  const logTo = (logEndOffset: number) => standIn<Log>({ logEndOffset, size: 100 * logEndOffset });
  const [store, target] = [storeAt('data'), storeAt('disk2')];
  const partitions = [7, 12].map((end, index) =>
    standIn<Partition>({ topic: 'orders', index, store, highWatermark: 10, log: logTo(end) }),
  );
  const replicas = standIn<Replicas>({
    directories: standIn<Replicas['directories']>({ all: [store, target, storeAt('disk3', true)] }),
    partitions: new Set(partitions),
    moveOf: ({ index }) => (index === 1 ? standIn<Move>({ target, log: logTo(4) }) : undefined),
  });
  const config = { ...configOf(1), moreLogDirectories: ['disk2', 'disk3'] };
  const context = contextWith({ config, replicas });
  const held = [
    { partitionIndex: 0, partitionSize: 700, offsetLag: 3, isFutureKey: false },
    { partitionIndex: 1, partitionSize: 1200, offsetLag: 0, isFutureKey: false },
  ];
  const coming = [{ partitionIndex: 1, partitionSize: 400, offsetLag: 8, isFutureKey: true }];
  expect(answerTo(context, describeLogDirsApi, 4, { topics: null }).results).toMatchObject([
    { logDir: '/data', errorCode: 0, topics: [{ name: 'orders', partitions: held }] },
    { logDir: '/disk2', errorCode: 0, topics: [{ name: 'orders', partitions: coming }] },
    { logDir: '/disk3', errorCode: errorCode.kafkaStorageError, topics: [] },
  ]);
});

it('moves to several directories are answered topic by topic, none for no partition', () => {
  const { logDirNotFound } = errorCode;
  const replicas = standIn<Replicas>({
    moveToDirectory: (_topic, _index, path) => (path === '/disk2' ? 0 : logDirNotFound),
  });
  const dirs = ['/disk2', '/disk9'].map((path, index) => ({
    path,
    topics: [
      { name: 'bare', partitions: [] },
      { name: 'orders', partitions: [index] },
    ],
  }));
  const partitions = [
    { partitionIndex: 0, errorCode: 0 },
    { partitionIndex: 1, errorCode: logDirNotFound },
  ];
  const { results } = answerTo(contextWith({ replicas }), alterReplicaLogDirsApi, 2, { dirs });
  expect(results).toEqual([{ topicName: 'orders', partitions }]);
});
