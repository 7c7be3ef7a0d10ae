/** The request versions that Kafka 4 removed. The bytes are those of Kafka 3.9's schemas. */
import { expect, it } from 'vitest';
import { listOffsetsApi } from '../../../src/kafka/protocol/apis/02-list-offsets.ts';
import { offsetCommitApi } from '../../../src/kafka/protocol/apis/08-offset-commit.ts';
import { apiVersionsApi } from '../../../src/kafka/protocol/apis/18-api-versions.ts';
import { createTopicsApi } from '../../../src/kafka/protocol/apis/19-create-topics.ts';
import { deleteTopicsApi } from '../../../src/kafka/protocol/apis/20-delete-topics.ts';
import { describeConfigsApi } from '../../../src/kafka/protocol/apis/32-describe-configs.ts';
import { encodeRequest, encodeResponse } from '../../../src/kafka/protocol/message.ts';
import { TestCluster } from './cluster.ts';

const hex = (bytes: Uint8Array, from: number): string => Buffer.from(bytes).toString('hex', from);
const long = (value: number): string => value.toString(16).padStart(16, '0');

it('OffsetCommit 1 has a timestamp for each partition, and no retention', () => {
  const partitions = [{ partitionIndex: 0, committedOffset: 5, commitTimestamp: 9 }];
  const body = { groupId: 'g', generationIdOrMemberEpoch: 1, topics: [{ name: 't', partitions }] };
  expect(hex(encodeRequest(offsetCommitApi, 1, 0, '', body), 14)).toBe(
    `000167 00000001 0000 00000001 000174 00000001 00000000 ${long(5)} ${long(9)} 0000`.replaceAll(
      ' ',
      '',
    ),
  );
});

it('ListOffsets 0 responds with a list of offsets', () => {
  const partitions = [{ partitionIndex: 0, errorCode: 0, oldStyleOffsets: [5], offset: 7 }];
  expect(
    hex(encodeResponse(listOffsetsApi, 0, 0, { topics: [{ name: 't', partitions }] }), 8),
  ).toBe(`00000001 000174 00000001 00000000 0000 00000001 ${long(5)}`.replaceAll(' ', ''));
});

async function started(serveKafka3Versions: boolean) {
  const cluster = new TestCluster({ brokers: [1], settings: { serveKafka3Versions } });
  await cluster.allBrokersLive();
  const { apiKeys } = await cluster.call(1, apiVersionsApi, 0, {});
  const topics = [
    { name: 'orders', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] },
  ];
  const created = await cluster.tryCall(1, createTopicsApi, 0, { topics });
  const firstCommit = apiKeys.find(({ apiKey }) => apiKey === offsetCommitApi.key)!.minVersion;
  return { cluster, created, firstCommit };
}

it('are neither advertised nor served by default', async () => {
  expect(await started(false)).toMatchObject({ firstCommit: 2, created: 'disconnected' });
});

it('are advertised and served with serve.kafka3.versions', async () => {
  const { cluster, created, firstCommit } = await started(true);
  expect(firstCommit).toBe(1);
  expect(created).toMatchObject({ topics: [{ name: 'orders', errorCode: 0 }] });

  await cluster.produce(await cluster.leaderOf('orders', 0), 'orders', 0, ['a', 'b']);
  const listed = async (timestamp: number) => {
    const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, timestamp }] }];
    const response = await cluster.call(1, listOffsetsApi, 0, { replicaId: -1, topics });
    return response.topics[0]!.partitions[0];
  };
  expect(await listed(-1)).toMatchObject({ errorCode: 0, oldStyleOffsets: [2] });
  expect(await listed(-2)).toMatchObject({ errorCode: 0, oldStyleOffsets: [0] });
  expect(await listed(1_000)).toMatchObject({ errorCode: 35, oldStyleOffsets: [] });

  const configurationKeys = ['delete.topic.enable', 'serve.kafka3.versions'];
  const resources = [{ resourceType: 4, resourceName: '1', configurationKeys }];
  const { results } = await cluster.call(1, describeConfigsApi, 0, { resources });
  expect(results[0]!.configs).toMatchObject([
    { value: 'true', isDefault: true },
    { value: 'true', isDefault: false },
  ]);

  const request = { topicNames: ['orders'], timeoutMs: 1_000 };
  const { responses } = await cluster.call(1, deleteTopicsApi, 0, request);
  expect(responses).toMatchObject([{ name: 'orders', errorCode: 0 }]);
});
