/** Requests to the coordinators of a share group. Each is sent once. */
import { pickOne } from '../../../base/pick.ts';
import type { RandomStream } from '../../../host/random.ts';
import { AdminCall } from '../../../kafka/client/admin/admin-call.ts';
import type { ClientParts } from '../../../kafka/client/client-parts.ts';
import { endpointOf } from '../../../kafka/client/connect/connection-pool.ts';
import {
  coordinatorIn,
  coordinatorQuery,
  type KeyType,
} from '../../../kafka/client/group/coordinator-query.ts';
import { findCoordinatorApi } from '../../../kafka/protocol/apis/10-find-coordinator.ts';
import { shareGroupDescribeApi } from '../../../kafka/protocol/apis/77-share-group-describe.ts';
import { readShareGroupStateApi } from '../../../kafka/protocol/apis/84-read-share-group-state.ts';
import { writeShareGroupStateApi } from '../../../kafka/protocol/apis/85-write-share-group-state.ts';
import { describeShareGroupOffsetsApi } from '../../../kafka/protocol/apis/90-describe-share-group-offsets.ts';
import type { Api, RequestInput, ResponseOf } from '../../../kafka/protocol/schema.ts';

type Topic = ResponseOf<typeof describeShareGroupOffsetsApi>['groups'][number]['topics'][number];
export type DescribedOffset = Omit<Topic, 'partitions'> & Topic['partitions'][number];

export class ShareInspector {
  readonly client: ClientParts;
  readonly groupId: string;

  constructor(client: ClientParts, groupId: string) {
    this.client = client;
    this.groupId = groupId;
  }

  /** Null without a response. */
  async ask<A extends Api>(
    api: A,
    body: RequestInput<A>,
    key: string = this.groupId,
    type: KeyType = 'group',
  ): Promise<ResponseOf<A> | null> {
    const call = new AdminCall(this.client, api.name, 10_000, undefined);
    const { response } = await call.ask(findCoordinatorApi, coordinatorQuery(key, type));
    const found = response && coordinatorIn(response);
    return found?.errorCode === 0 ? (await call.ask(api, body, endpointOf(found))).response : null;
  }

  /** Of the partitions that have a start offset. */
  async offsets(): Promise<DescribedOffset[]> {
    const groups = [{ groupId: this.groupId, topics: null }];
    const response = await this.ask(describeShareGroupOffsetsApi, { groups });
    return (response?.groups[0]?.topics ?? [])
      .flatMap(({ partitions, ...topic }) => partitions.map((one) => ({ ...topic, ...one })))
      .filter(({ errorCode, startOffset }) => errorCode === 0 && startOffset >= 0);
  }

  /**
   * Describes the group, reads the state of one partition, and sends an empty write with an older
   * epoch. None of this changes the state. It gives the checks responses to check.
   */
  async inspect(random: RandomStream): Promise<void> {
    const { groupId } = this;
    await this.ask(shareGroupDescribeApi, {
      groupIds: [groupId],
      includeAuthorizedOperations: false,
    });
    const offsets = await this.offsets();
    if (offsets.length === 0) return;
    const { topicId, partitionIndex: partition, leaderEpoch } = pickOne(offsets, random);
    const key = `${groupId}:${topicId}:${partition}`;
    const read = {
      partition,
      leaderEpoch: Math.max(0, leaderEpoch - pickOne([0, 0, 0, 1], random)),
    };
    const reading = { groupId, topics: [{ topicId, partitions: [read] }] };
    const response = await this.ask(readShareGroupStateApi, reading, key, 'share');
    const state = response?.results[0]?.partitions[0];
    if (state?.errorCode !== 0) return;
    const write = { ...read, stateEpoch: state.stateEpoch, startOffset: -1, stateBatches: [] };
    if (write[pickOne(['leaderEpoch', 'stateEpoch'] as const, random)]-- <= 0) return;
    const writing = { groupId, topics: [{ topicId, partitions: [write] }] };
    await this.ask(writeShareGroupStateApi, writing, key, 'share');
  }
}
