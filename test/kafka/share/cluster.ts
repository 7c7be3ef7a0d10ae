/** A cluster with the share group `queue` on partition 0 of `orders`, driven by raw requests. */

import { offsetsTopic } from '../../../src/kafka/metadata/internal-topics.ts';
import { metadataApi } from '../../../src/kafka/protocol/apis/03-metadata.ts';
import { alterConfigsApi } from '../../../src/kafka/protocol/apis/33-alter-configs.ts';
import { shareGroupHeartbeatApi } from '../../../src/kafka/protocol/apis/76-share-group-heartbeat.ts';
import { shareFetchApi } from '../../../src/kafka/protocol/apis/78-share-fetch.ts';
import { shareAcknowledgeApi } from '../../../src/kafka/protocol/apis/79-share-acknowledge.ts';
import { describeShareGroupOffsetsApi } from '../../../src/kafka/protocol/apis/90-describe-share-group-offsets.ts';
import { errorName } from '../../../src/kafka/protocol/errors.ts';
import { acknowledgeType } from '../../../src/kafka/protocol/share-fields.ts';
import { likeOffsetsTopic } from '../../../src/kafka/share/settings.ts';
import { TransactionCluster } from '../transaction/cluster.ts';

export const groupId = 'queue';

export async function shareCluster({
  settings = {},
  configs = {},
  brokers = [1],
  ...options
} = {}) {
  const replicas = brokers.length;
  const cluster = await TransactionCluster.started({
    ...options,
    brokers,
    settings: {
      offsetsTopicNumPartitions: 1,
      offsetsTopicReplicationFactor: replicas,
      transactionStateLogReplicationFactor: 1,
      transactionStateLogMinIsr: 1,
      ...likeOffsetsTopic(1, replicas),
      ...settings,
    },
  });
  const leader = (topic = 'orders') => cluster.leaderOf(topic, 0, cluster.anyBroker);
  await leader();
  const { topics } = await cluster.call(1, metadataApi, 12, { topics: [{ name: 'orders' }] });
  const { topicId } = topics[0];
  const entries = Object.entries({ 'share.auto.offset.reset': 'earliest', ...configs });
  await cluster.call(1, alterConfigsApi, 2, {
    resources: [
      {
        resourceType: 32,
        resourceName: groupId,
        configs: entries.map(([name, value]) => ({ name, value })),
      },
    ],
    validateOnly: false,
  });
  await cluster.committed('other', 0);
  const ask = async (api, body, topic = offsetsTopic) =>
    cluster.call(await leader(topic), api, api.maxVersion, { groupId, ...body });
  const beat = (memberId, memberEpoch = 0) =>
    ask(shareGroupHeartbeatApi, { memberId, memberEpoch, subscribedTopicNames: ['orders'] });
  const firstBeat = await beat('a');
  await cluster.run(2);

  /** A session on its own connection. Ranges read `first-last#deliveryCount`. */
  const open = async (memberId) => {
    const channel = cluster.connect(await leader());
    let epoch = 0;
    const send = async (api, acknowledgementBatches, more) => {
      const body = {
        groupId,
        memberId,
        shareSessionEpoch: epoch++,
        topics: [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }],
        ...more,
      };
      const responses = [];
      channel.send(api, 2, body, 50_000_000, (response) => responses.push(response));
      await cluster.until('a response', () => responses.length > 0);
      return responses[0].responses[0]?.partitions[0] ?? responses[0];
    };
    return {
      disconnect: () => channel.close(),
      async fetch(more = {}) {
        const result = await send(shareFetchApi, [], {
          maxWaitMs: 500,
          forgottenTopicsData: [],
          minBytes: 1,
          maxRecords: 500,
          batchSize: 500,
          ...more,
        });
        if (result.errorCode) return errorName(result.errorCode);
        return (result.acquiredRecords ?? [])
          .map((one) => `${one.firstOffset}-${one.lastOffset}#${one.deliveryCount}`)
          .join(' ');
      },
      /** Each batch is `[first, last, ...types]`. */
      async ack(...list) {
        const batches = list.map(([first, last, ...types]) => ({
          firstOffset: first,
          lastOffset: last,
          acknowledgeTypes: types.map((type) => acknowledgeType[type] ?? type),
        }));
        const isRenewAck = list.flat().includes('renew');
        return errorName((await send(shareAcknowledgeApi, batches, { isRenewAck })).errorCode);
      },
    };
  };
  return {
    cluster,
    topicId,
    leader,
    ask,
    beat,
    firstBeat,
    open,
    produce: async (count) => cluster.produce(await leader(), 'orders', 0, Array(count).fill('x')),
    async offsets() {
      const { groups } = await ask(describeShareGroupOffsetsApi, {
        groups: [{ groupId, topics: null }],
      });
      return groups[0].topics[0]?.partitions[0];
    },
    async restart(node = 1) {
      cluster.machine(node).crash();
      await cluster.run(15);
      cluster.start(node);
      await cluster.run(10);
    },
  };
}
