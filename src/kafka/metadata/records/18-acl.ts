/** An ACL is added. */
import { aclFields } from '../../protocol/acl-fields.ts';
import { defineRecord, type RecordOf } from '../../protocol/record-schema.ts';
import { int8, uuid } from '../../protocol/schema.ts';

export const accessControlEntryRecord = defineRecord({
  key: 18,
  name: 'AccessControlEntryRecord',
  versions: [0, 0],
  // Unlike the first version of the requests, that of the record has a pattern type.
  fields: { id: uuid(), ...aclFields, patternType: int8() },
});

export type AccessControlEntryRecord = RecordOf<typeof accessControlEntryRecord>;
