/** The fields of an ACL and of an ACL filter, which several messages share. */
import { int8, string } from './schema.ts';

export const aclFields = {
  resourceType: int8(),
  resourceName: string(),
  /** Version 0 knows only literal names. */
  patternType: int8({ since: 1, default: 3 }),
  principal: string(),
  host: string(),
  operation: int8(),
  permissionType: int8(),
} as const;

export const aclFilterFields = {
  ...aclFields,
  resourceName: string({ nullable: true }),
  principal: string({ nullable: true }),
  host: string({ nullable: true }),
} as const;
