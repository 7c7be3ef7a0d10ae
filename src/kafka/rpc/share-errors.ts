/** The error responses of the share APIs that have an error code for each item. */

import { zeroUuid } from '../../base/ids.ts';
import { shareGroupDescribeApi } from '../protocol/apis/77-share-group-describe.ts';
import { initializeShareGroupStateApi } from '../protocol/apis/83-initialize-share-group-state.ts';
import { readShareGroupStateApi } from '../protocol/apis/84-read-share-group-state.ts';
import { writeShareGroupStateApi } from '../protocol/apis/85-write-share-group-state.ts';
import { deleteShareGroupStateApi } from '../protocol/apis/86-delete-share-group-state.ts';
import { readShareGroupStateSummaryApi } from '../protocol/apis/87-read-share-group-state-summary.ts';
import { describeShareGroupOffsetsApi } from '../protocol/apis/90-describe-share-group-offsets.ts';
import { alterShareGroupOffsetsApi } from '../protocol/apis/91-alter-share-group-offsets.ts';
import { deleteShareGroupOffsetsApi } from '../protocol/apis/92-delete-share-group-offsets.ts';
import { errorCode } from '../protocol/errors.ts';
import type { ResponseInput, ResponseOf } from '../protocol/schema.ts';
import type { ErrorRow } from './error-row.ts';
import { row } from './error-row.ts';

type StateFields = ResponseOf<
  typeof readShareGroupStateApi
>['results'][number]['partitions'][number] &
  ResponseOf<typeof readShareGroupStateSummaryApi>['results'][number]['partitions'][number];

export const failedShareState = (partition: number, code: number): StateFields => ({
  partition,
  errorCode: code,
  errorMessage: null,
  stateEpoch: 0,
  leaderEpoch: 0,
  startOffset: 0,
  deliveryCompleteCount: -1,
  stateBatches: [],
});

export const undescribedShareGroup = (
  groupId: string,
  code: number,
): ResponseInput<typeof shareGroupDescribeApi>['groups'][number] => ({
  errorCode: code,
  groupId,
  groupState: '',
  groupEpoch: 0,
  assignmentEpoch: 0,
  assignorName: '',
  members: [],
});

/** Only an error about a topic is reported by topic. */
const byTopic = <T>(code: number, responses: T[]): { errorCode: number; responses: T[] } =>
  code === errorCode.topicAuthorizationFailed
    ? { errorCode: errorCode.none, responses }
    : { errorCode: code, responses: [] };

const stateApis = [
  initializeShareGroupStateApi,
  readShareGroupStateApi,
  writeShareGroupStateApi,
  deleteShareGroupStateApi,
  readShareGroupStateSummaryApi,
];

export const shareErrorRows: readonly ErrorRow[] = [
  row(shareGroupDescribeApi, ({ groupIds }, code) => ({
    groups: groupIds.map((groupId) => undescribedShareGroup(groupId, code)),
  })),
  row(describeShareGroupOffsetsApi, ({ groups }, code) => ({
    groups: groups.map(({ groupId }) => ({ groupId, topics: [], errorCode: code })),
  })),
  row(alterShareGroupOffsetsApi, ({ topics }, code) =>
    byTopic(
      code,
      topics.map(({ topicName, partitions }) => ({
        topicName,
        topicId: zeroUuid,
        partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: code })),
      })),
    ),
  ),
  row(deleteShareGroupOffsetsApi, ({ topics }, code) =>
    byTopic(
      code,
      topics.map(({ topicName }) => ({ topicName, topicId: zeroUuid, errorCode: code })),
    ),
  ),
  ...stateApis.map((api) =>
    row(api, ({ topics }, code) => ({
      results: topics.map(({ topicId, partitions }) => ({
        topicId,
        partitions: partitions.map(({ partition }) => failedShareState(partition, code)),
      })),
    })),
  ),
];
