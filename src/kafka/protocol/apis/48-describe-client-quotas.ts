/** DescribeClientQuotas: lists the quotas of matching users, client ids or addresses. */
import { arrayOfStructs, bool, defineApi, float64, int8, int16, int32, string } from '../schema.ts';

export const describeClientQuotasApi = defineApi({
  key: 48,
  name: 'DescribeClientQuotas',
  versions: [0, 1],
  flexibleFrom: 1,
  request: {
    components: arrayOfStructs({
      entityType: string(),
      matchType: int8(),
      match: string({ nullable: true }),
    }),
    strict: bool(),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    errorCode: int16(),
    errorMessage: string({ nullable: true, default: null }),
    entries: arrayOfStructs(
      {
        entity: arrayOfStructs({ entityType: string(), entityName: string({ nullable: true }) }),
        values: arrayOfStructs({ key: string(), value: float64() }),
      },
      { nullable: true, default: null },
    ),
  },
});
