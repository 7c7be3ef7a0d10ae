import {
  arrayOf,
  arrayOfStructs,
  bool,
  defineApi,
  int16,
  int32,
  int64,
  string,
} from '../schema.ts';

export const describeLogDirsApi = defineApi({
  key: 35,
  name: 'DescribeLogDirs',
  versions: [1, 5],
  kafka3From: 0,
  flexibleFrom: 2,
  request: {
    topics: arrayOfStructs(
      { topic: string(), partitions: arrayOf(int32()) },
      { nullable: true, default: null },
    ),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    errorCode: int16({ since: 3, default: 0 }),
    results: arrayOfStructs({
      errorCode: int16(),
      logDir: string(),
      topics: arrayOfStructs({
        name: string(),
        partitions: arrayOfStructs({
          partitionIndex: int32(),
          partitionSize: int64(),
          offsetLag: int64(),
          isFutureKey: bool({ default: false }),
        }),
      }),
      totalBytes: int64({ since: 4, default: -1 }),
      usableBytes: int64({ since: 4, default: -1 }),
      isCordoned: bool({ since: 5, default: false }),
    }),
  },
});
