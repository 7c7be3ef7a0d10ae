/** DescribeAcls: lists the ACLs that match a filter. */
import { aclFields, aclFilterFields } from '../acl-fields.ts';
import { arrayOfStructs, defineApi, int8, int16, int32, string } from '../schema.ts';

export const describeAclsApi = defineApi({
  key: 29,
  name: 'DescribeAcls',
  versions: [1, 3],
  kafka3From: 0,
  flexibleFrom: 2,
  request: { ...aclFilterFields },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    errorCode: int16(),
    errorMessage: string({ nullable: true, default: null }),
    resources: arrayOfStructs({
      resourceType: int8(),
      resourceName: string(),
      patternType: aclFields.patternType,
      acls: arrayOfStructs({
        principal: string(),
        host: string(),
        operation: int8(),
        permissionType: int8(),
      }),
    }),
  },
});
