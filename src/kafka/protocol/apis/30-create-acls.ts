/** CreateAcls: adds ACLs. */
import { aclFields } from '../acl-fields.ts';
import { arrayOfStructs, defineApi, int16, int32, string } from '../schema.ts';

export const createAclsApi = defineApi({
  key: 30,
  name: 'CreateAcls',
  versions: [1, 3],
  kafka3From: 0,
  flexibleFrom: 2,
  request: { creations: arrayOfStructs(aclFields) },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    results: arrayOfStructs({
      errorCode: int16(),
      errorMessage: string({ nullable: true, default: null }),
    }),
  },
});
