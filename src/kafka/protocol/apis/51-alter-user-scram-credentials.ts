/** AlterUserScramCredentials: sets or deletes SCRAM credentials. */
import { arrayOfStructs, bytes, defineApi, int8, int16, int32, string } from '../schema.ts';

export const alterUserScramCredentialsApi = defineApi({
  key: 51,
  name: 'AlterUserScramCredentials',
  versions: [0, 0],
  flexibleFrom: 0,
  request: {
    deletions: arrayOfStructs({ name: string(), mechanism: int8() }),
    upsertions: arrayOfStructs({
      name: string(),
      mechanism: int8(),
      iterations: int32(),
      salt: bytes(),
      saltedPassword: bytes(),
    }),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    results: arrayOfStructs({
      user: string(),
      errorCode: int16(),
      errorMessage: string({ nullable: true, default: null }),
    }),
  },
});
