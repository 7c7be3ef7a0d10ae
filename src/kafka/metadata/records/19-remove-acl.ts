/** An ACL is removed. */
import { defineRecord, type RecordOf } from '../../protocol/record-schema.ts';
import { uuid } from '../../protocol/schema.ts';

export const removeAccessControlEntryRecord = defineRecord({
  key: 19,
  name: 'RemoveAccessControlEntryRecord',
  versions: [0, 0],
  fields: { id: uuid() },
});

export type RemoveAccessControlEntryRecord = RecordOf<typeof removeAccessControlEntryRecord>;
