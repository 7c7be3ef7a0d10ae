/** The filters of DescribeAcls and DeleteAcls. Null and ANY match everything. */
import { type Acl, operation, pattern, permission, resource, wildcard } from './model.ts';

export interface AclFilter extends Omit<Acl, 'resourceName' | 'principal' | 'host'> {
  readonly resourceName: string | null;
  readonly principal: string | null;
  readonly host: string | null;
}

const isOf = (numbers: object, value: number): boolean => Object.values(numbers).includes(value);

/** Kafka closes the connection of a request with a 0, which stands for UNKNOWN. */
export const isWellFormed = (given: AclFilter): boolean =>
  ![given.resourceType, given.patternType, given.operation, given.permissionType].includes(0);

export const hasKnownNumbers = (given: AclFilter): boolean =>
  isOf(resource, given.resourceType) &&
  isOf(pattern, given.patternType) &&
  isOf(operation, given.operation) &&
  isOf(permission, given.permissionType);

export const matches = (filter: AclFilter, acl: Acl): boolean =>
  (filter.resourceType === resource.any || filter.resourceType === acl.resourceType) &&
  (filter.operation === operation.any || filter.operation === acl.operation) &&
  (filter.permissionType === permission.any || filter.permissionType === acl.permissionType) &&
  (filter.principal ?? acl.principal) === acl.principal &&
  (filter.host ?? acl.host) === acl.host &&
  matchesPattern(filter, acl);

function matchesPattern({ patternType, resourceName: name }: AclFilter, acl: Acl): boolean {
  if (patternType !== pattern.match) {
    const isOfType = patternType === pattern.any || patternType === acl.patternType;
    return isOfType && (name ?? acl.resourceName) === acl.resourceName;
  }
  if (name === null) return true;
  if (acl.patternType === pattern.prefixed) return name.startsWith(acl.resourceName);
  return acl.resourceName === name || acl.resourceName === wildcard;
}
