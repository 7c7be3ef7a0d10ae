import { describe, expect, it } from 'vitest';
import { assignDirectories } from '../../../src/kafka/controller/brokers/assign-directories.ts';
import { lostDirectory } from '../../../src/kafka/metadata/directories.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import { type ClusterLook, cluster, dirs, type PartitionLook, topicId } from './fixtures.ts';

const [a, b, offline] = dirs;

function assign(id: string, look: ClusterLook, indexes = [0], as = { topicId, brokerEpoch: 101 }) {
  const context = cluster({ brokers: [{ id: 1, logDirs: [a, b] }, { id: 2 }, { id: 3 }], ...look });
  const partitions = indexes.map((partitionIndex) => ({ partitionIndex }));
  const directories = [{ id, topics: [{ topicId: as.topicId, partitions }] }];
  const request = { brokerId: 1, brokerEpoch: as.brokerEpoch, directories };
  const { records, response } = assignDirectories(context, request);
  context.apply(records);
  const codes = response.directories[0]?.topics[0]?.partitions.map((one) => one.errorCode);
  return { records, response, codes, partition: context.partition() };
}

describe('a replica that is assigned to a directory', () => {
  it('is answered for by itself, and written down once, if that is news', () => {
    const partitions = [
      { directories: [a, a, a] },
      { replicas: [2, 3] },
      { directories: [b, a, a] },
    ];
    const { records, response, partition } = assign(b, { partitions }, [0, 1, 2, 3, 0]);
    const { notLeaderOrFollower, unknownTopicOrPartition, invalidRequest } = errorCode;
    const answers = [0, notLeaderOrFollower, 0, unknownTopicOrPartition, invalidRequest].map(
      (code, index) => ({ partitionIndex: index % 4, errorCode: code }),
    );
    const directories = [{ id: b, topics: [{ topicId, partitions: answers }] }];
    expect(response).toEqual({ throttleTimeMs: 0, errorCode: 0, directories });
    expect(records).toHaveLength(1);
    expect(partition).toMatchObject({ directories: [b, a, a], leader: 1, leaderEpoch: 5 });
  });

  it('is refused of an unknown topic, and from a former life of the broker', () => {
    const look = { partitions: [{}] };
    expect(assign(b, look, [0], { topicId: a, brokerEpoch: 101 }).codes).toEqual([
      errorCode.unknownTopicId,
    ]);
    expect(assign(b, look, [0], { topicId, brokerEpoch: 100 })).toMatchObject({
      records: [],
      response: { errorCode: errorCode.staleBrokerEpoch, directories: [] },
    });
  });

  const waiting = { isr: [], elr: [1], leader: -1, directories: [offline, a, a] };
  it.each<[string, string, PartitionLook, PartitionLook]>([
    ['that works may lead', a, waiting, { leader: 1, isr: [1] }],
    ['that is offline stays eligible', offline, { isr: [1, 2] }, { leader: 2, isr: [2], elr: [1] }],
    [
      'that is offline goes, though it is the last',
      offline,
      { isr: [1] },
      { leader: -1, elr: [1] },
    ],
    ['that is lost is not eligible', lostDirectory, { isr: [1, 2] }, { isr: [2], elr: [] }],
    ['that is lost raises the epoch', lostDirectory, { leader: 2 }, { leader: 2, leaderEpoch: 6 }],
    [
      'that is lost again raises it again',
      lostDirectory,
      { leader: 2, isr: [2, 3], directories: [lostDirectory, a, a] },
      { leader: 2, leaderEpoch: 6 },
    ],
  ])('%s', (_, id, before, after) => {
    const { codes, partition } = assign(id, { partitions: [before] });
    expect([codes, partition.directories[0]]).toEqual([[0], id]);
    expect(partition).toMatchObject(after);
  });

  it('is not given up for lost while it alone has all, unless the topic takes losses', () => {
    const partitions = [{ isr: [1] }];
    const codes = [errorCode.kafkaStorageError];
    expect(assign(lostDirectory, { partitions })).toMatchObject({ codes, records: [] });
    const configs = { 'unclean.leader.election.enable': 'true' };
    expect(assign(lostDirectory, { partitions, configs }).partition.leader).toBe(2);
  });
});
