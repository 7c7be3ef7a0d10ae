import { arrayOf, arrayOfStructs, defineApi, int16, int32, string } from '../schema.ts';

export const alterReplicaLogDirsApi = defineApi({
  key: 34,
  name: 'AlterReplicaLogDirs',
  versions: [1, 2],
  kafka3From: 0,
  flexibleFrom: 2,
  request: {
    dirs: arrayOfStructs({
      path: string(),
      topics: arrayOfStructs({ name: string(), partitions: arrayOf(int32()) }),
    }),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    results: arrayOfStructs({
      topicName: string(),
      partitions: arrayOfStructs({ partitionIndex: int32(), errorCode: int16() }),
    }),
  },
});
