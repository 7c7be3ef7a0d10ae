/** DeleteAcls: removes the ACLs that match any of the filters. */
import { aclFields, aclFilterFields } from '../acl-fields.ts';
import { arrayOfStructs, defineApi, int16, int32, string } from '../schema.ts';

export const deleteAclsApi = defineApi({
  key: 31,
  name: 'DeleteAcls',
  versions: [1, 3],
  kafka3From: 0,
  flexibleFrom: 2,
  request: { filters: arrayOfStructs(aclFilterFields) },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    filterResults: arrayOfStructs({
      errorCode: int16(),
      errorMessage: string({ nullable: true, default: null }),
      matchingAcls: arrayOfStructs({
        errorCode: int16(),
        errorMessage: string({ nullable: true, default: null }),
        ...aclFields,
      }),
    }),
  },
});
