/** The verifier of a user for one SCRAM mechanism is deleted. */
import { defineRecord, type RecordOf } from '../../protocol/record-schema.ts';
import { int8, string } from '../../protocol/schema.ts';

export const removeUserScramCredentialRecord = defineRecord({
  key: 22,
  name: 'RemoveUserScramCredentialRecord',
  versions: [0, 0],
  fields: { name: string(), mechanism: int8() },
});

export type RemoveUserScramCredentialRecord = RecordOf<typeof removeUserScramCredentialRecord>;
