/** One quota of an entity is set or removed. A null name is the default entity. */
import { defineRecord, type RecordOf } from '../../protocol/record-schema.ts';
import { arrayOfStructs, bool, float64, string } from '../../protocol/schema.ts';

export const clientQuotaRecord = defineRecord({
  key: 14,
  name: 'ClientQuotaRecord',
  versions: [0, 0],
  fields: {
    entity: arrayOfStructs({ entityType: string(), entityName: string({ nullable: true }) }),
    key: string(),
    value: float64(),
    remove: bool(),
  },
});

export type ClientQuotaRecord = RecordOf<typeof clientQuotaRecord>;
