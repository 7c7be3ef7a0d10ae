/** DescribeUserScramCredentials: lists the SCRAM mechanisms of users. */
import { arrayOfStructs, defineApi, int8, int16, int32, string } from '../schema.ts';

export const describeUserScramCredentialsApi = defineApi({
  key: 50,
  name: 'DescribeUserScramCredentials',
  versions: [0, 0],
  flexibleFrom: 0,
  request: { users: arrayOfStructs({ name: string() }, { nullable: true }) },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    errorCode: int16(),
    errorMessage: string({ nullable: true, default: null }),
    results: arrayOfStructs({
      user: string(),
      errorCode: int16(),
      errorMessage: string({ nullable: true, default: null }),
      credentialInfos: arrayOfStructs({ mechanism: int8(), iterations: int32() }),
    }),
  },
});
