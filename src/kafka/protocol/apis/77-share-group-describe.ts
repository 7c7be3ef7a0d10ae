/**
 * ShareGroupDescribe: the members of share groups and their assignments (KIP-932). Version 1.
 */
import {
  arrayOf,
  arrayOfStructs,
  bool,
  defineApi,
  int16,
  int32,
  string,
  struct,
  uuid,
} from '../schema.ts';

export const shareGroupDescribeApi = defineApi({
  key: 77,
  name: 'ShareGroupDescribe',
  versions: [1, 1],
  flexibleFrom: 0,
  request: { groupIds: arrayOf(string()), includeAuthorizedOperations: bool() },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    groups: arrayOfStructs({
      errorCode: int16(),
      errorMessage: string({ nullable: true, default: null }),
      groupId: string(),
      groupState: string(),
      groupEpoch: int32(),
      assignmentEpoch: int32(),
      assignorName: string(),
      members: arrayOfStructs({
        memberId: string(),
        rackId: string({ nullable: true, default: null }),
        memberEpoch: int32(),
        clientId: string(),
        clientHost: string(),
        subscribedTopicNames: arrayOf(string()),
        assignment: struct({
          topicPartitions: arrayOfStructs({
            topicId: uuid(),
            topicName: string(),
            partitions: arrayOf(int32()),
          }),
        }),
      }),
      authorizedOperations: int32({ default: -2147483648 }),
    }),
  },
});
