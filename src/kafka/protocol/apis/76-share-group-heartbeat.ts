/**
 * ShareGroupHeartbeat: a member of a share group (KIP-932) joins (epoch 0), gets its assignment,
 * and leaves (epoch −1). In a request, null means unchanged. Version 1.
 */
import {
  arrayOf,
  arrayOfStructs,
  defineApi,
  int16,
  int32,
  string,
  struct,
  uuid,
} from '../schema.ts';

export const shareGroupHeartbeatApi = defineApi({
  key: 76,
  name: 'ShareGroupHeartbeat',
  versions: [1, 1],
  flexibleFrom: 0,
  request: {
    groupId: string(),
    memberId: string(),
    memberEpoch: int32(),
    rackId: string({ nullable: true, default: null }),
    subscribedTopicNames: arrayOf(string(), { nullable: true, default: null }),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    errorCode: int16(),
    errorMessage: string({ nullable: true, default: null }),
    memberId: string({ nullable: true, default: null }),
    memberEpoch: int32(),
    heartbeatIntervalMs: int32(),
    assignment: struct(
      { topicPartitions: arrayOfStructs({ topicId: uuid(), partitions: arrayOf(int32()) }) },
      { nullable: true, default: null },
    ),
  },
});
