/** AlterClientQuotas: sets or removes quotas. */
import { arrayOfStructs, bool, defineApi, float64, int16, int32, string } from '../schema.ts';

export const alterClientQuotasApi = defineApi({
  key: 49,
  name: 'AlterClientQuotas',
  versions: [0, 1],
  flexibleFrom: 1,
  request: {
    entries: arrayOfStructs({
      entity: arrayOfStructs({ entityType: string(), entityName: string({ nullable: true }) }),
      ops: arrayOfStructs({ key: string(), value: float64(), remove: bool() }),
    }),
    validateOnly: bool(),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    entries: arrayOfStructs({
      errorCode: int16(),
      errorMessage: string({ nullable: true, default: null }),
      entity: arrayOfStructs({ entityType: string(), entityName: string({ nullable: true }) }),
    }),
  },
});
