/** An ACL is added. */
import { aclFields } from '../../protocol/acl-fields.ts';
import { defineRecord, type RecordOf } from '../../protocol/record-schema.ts';
import { uuid } from '../../protocol/schema.ts';

export const accessControlEntryRecord = defineRecord({
  key: 18,
  name: 'AccessControlEntryRecord',
  versions: [0, 0],
  fields: { id: uuid(), ...aclFields },
});

export type AccessControlEntryRecord = RecordOf<typeof accessControlEntryRecord>;
