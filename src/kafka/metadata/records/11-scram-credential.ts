/** The verifier of a user for one SCRAM mechanism. */
import { defineRecord, type RecordOf } from '../../protocol/record-schema.ts';
import { bytes, int8, int32, string } from '../../protocol/schema.ts';

export const userScramCredentialRecord = defineRecord({
  key: 11,
  name: 'UserScramCredentialRecord',
  versions: [0, 0],
  fields: {
    name: string(),
    mechanism: int8(),
    salt: bytes(),
    storedKey: bytes(),
    serverKey: bytes(),
    iterations: int32(),
  },
});

export type UserScramCredentialRecord = RecordOf<typeof userScramCredentialRecord>;
