/**
 * DescribeShareGroupOffsets, versions 0–1 (KIP-932).
 * - Any broker describes named topics. Only the group's coordinator can list all of them.
 * - A partition without state has the start offset −1.
 * - As in Kafka, a write stores the start offset from before its own acknowledgements.
 * 1: the lag, which does not count acknowledged and archived records (KIP-1226).
 */

import type { Micros, Offset } from '../../../base/ids.ts';
import { noNode, zeroUuid } from '../../../base/ids.ts';
import { gather } from '../../coordinator/gather.ts';
import type { ShareTopic } from '../../group/share/assignor.ts';
import { listOffsetsApi } from '../../protocol/apis/02-list-offsets.ts';
import { readShareGroupStateSummaryApi } from '../../protocol/apis/87-read-share-group-state-summary.ts';
import { describeShareGroupOffsetsApi } from '../../protocol/apis/90-describe-share-group-offsets.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { RequestOf, ResponseInput } from '../../protocol/schema.ts';
import { latestTimestamp } from '../../replication/contract.ts';
import { serve } from '../../rpc/served-api.ts';
import type { ShareKey } from '../../share/keys.ts';
import { stateInImage } from '../../share/keys.ts';
import type { BrokerContext, BrokerHandler } from '../context.ts';
import { maxSharePartitions } from '../request-bounds.ts';

type OffsetsApi = typeof describeShareGroupOffsetsApi;
type GroupResult = ResponseInput<OffsetsApi>['groups'][number];
type TopicResult = GroupResult['topics'][number];
type PartitionResult = TopicResult['partitions'][number];
type AskedTopic = Pick<ShareTopic, 'topicName' | 'partitions'>;

const endOffsetTimeoutUs: Micros = 10_000_000;

const handle: BrokerHandler<OffsetsApi> = (context, request) => {
  let room = maxSharePartitions;
  gather<RequestOf<OffsetsApi>['groups'][number], GroupResult>(
    request.body.groups,
    ({ groupId, topics }, done) => {
      const asked = topics ?? allTopics(context, groupId);
      if (typeof asked !== 'number') for (const { partitions } of asked) room -= partitions.length;
      if (typeof asked === 'number') done({ groupId, topics: [], errorCode: asked });
      else if (room < 0) done({ groupId, topics: [], errorCode: errorCode.invalidRequest });
      else {
        gather<AskedTopic, TopicResult>(
          asked,
          (topic, end) => describeTopic(context, groupId, topic, end),
          (results) => done({ groupId, topics: results, errorCode: errorCode.none }),
        );
      }
    },
    request.guard((groups) => request.respond({ groups })),
  );
};

function allTopics({ groups }: BrokerContext, groupId: string): readonly AskedTopic[] | number {
  const group = groups.shareOf(groupId, false);
  if (group === errorCode.groupIdNotFound || groupId === '') return [];
  return typeof group === 'number' ? group : group.offsets.assignable;
}

function describeTopic(
  context: BrokerContext,
  groupId: string,
  { topicName, partitions }: AskedTopic,
  done: (result: TopicResult) => void,
): void {
  const topicId = context.image.topicsByName.get(topicName)?.id ?? zeroUuid;
  gather<number, PartitionResult>(
    partitions,
    (partition, end) => describePartition(context, { groupId, topicId, partition }, end),
    (results) => done({ topicName, topicId, partitions: results }),
  );
}

function describePartition(
  context: BrokerContext,
  key: ShareKey,
  done: (result: PartitionResult) => void,
): void {
  const unknown = {
    partitionIndex: key.partition,
    startOffset: -1,
    leaderEpoch: 0,
    errorCode: errorCode.none,
  };
  if (stateInImage(context.image, key) === undefined) {
    done(unknown);
    return;
  }
  context.shares.persister.call(
    readShareGroupStateSummaryApi,
    key,
    { leaderEpoch: 0 },
    (summary) => {
      if (typeof summary === 'number') {
        done({ ...unknown, errorCode: summary });
        return;
      }
      const { startOffset, leaderEpoch, deliveryCompleteCount: complete } = summary;
      const result = { ...unknown, startOffset, leaderEpoch };
      if (startOffset < 0 || complete < 0) done(result);
      else {
        readEndOffset(context, key, (code, end) =>
          done(
            code
              ? { ...unknown, errorCode: code }
              : { ...result, lag: end - startOffset - complete },
          ),
        );
      }
    },
  );
}

function readEndOffset(
  { image, shares }: BrokerContext,
  key: ShareKey,
  done: (code: number, end: Offset) => void,
): void {
  const state = stateInImage(image, key);
  const channel = state && shares.channels.to(state.leader);
  if (!channel) {
    done(errorCode.leaderNotAvailable, -1);
    return;
  }
  const partitions = [
    {
      partitionIndex: key.partition,
      currentLeaderEpoch: state.leaderEpoch,
      timestamp: latestTimestamp,
    },
  ];
  const body = { replicaId: noNode, topics: [{ name: state.topic, partitions }] };
  channel.send(listOffsetsApi, 7, body, endOffsetTimeoutUs, (response) => {
    const found = response?.topics[0]?.partitions[0];
    done(found?.errorCode ?? errorCode.networkException, found?.offset ?? -1);
  });
}

export const servedDescribeShareGroupOffsets = serve(describeShareGroupOffsetsApi, [0, 1], handle);
