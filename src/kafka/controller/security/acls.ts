/** CreateAcls and DeleteAcls. Creating an ACL that exists succeeds and adds nothing. */

import { randomUuid } from '../../metadata/random-uuid.ts';
import type { MetadataRecord } from '../../metadata/records.ts';
import type { createAclsApi } from '../../protocol/apis/30-create-acls.ts';
import type { deleteAclsApi } from '../../protocol/apis/31-delete-acls.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { RequestOf, ResponseInput } from '../../protocol/schema.ts';
import { hasKnownNumbers, matches } from '../../security/acl/filter.ts';
import {
  type Acl,
  clusterName,
  operation,
  pattern,
  permission,
  resource,
} from '../../security/acl/model.ts';
import { noAuthorizer } from '../../security/served.ts';
import { type Decision, excessive, isExcessive, noRecords } from '../decision.ts';
import type { Tenure } from '../tenure.ts';

const done = { errorCode: errorCode.none, errorMessage: '' } as const;

const unknownNumber = 'The resource type, pattern type, operation or permission type is unknown.';

const keyOf = (acl: Acl): string =>
  JSON.stringify([
    acl.resourceType,
    acl.resourceName,
    acl.patternType,
    acl.principal,
    acl.host,
    acl.operation,
    acl.permissionType,
  ]);

function aclProblem(acl: Acl): string | null {
  if (!hasKnownNumbers(acl)) return unknownNumber;
  const isFilter =
    acl.resourceType === resource.any ||
    acl.patternType < pattern.literal ||
    acl.operation === operation.any ||
    acl.permissionType === permission.any;
  if (isFilter) return 'ANY and MATCH are valid only in filters.';
  if (acl.resourceType === resource.cluster && acl.resourceName !== clusterName) {
    return `The cluster resource must be named ${clusterName}.`;
  }
  if (acl.resourceName === '') return 'The resource name is empty.';
  return acl.principal.includes(':') ? null : 'The principal needs a type, as in User:alice.';
}

export function createAcls(
  { image, random, security }: Tenure,
  { creations }: RequestOf<typeof createAclsApi>,
): Decision<ResponseInput<typeof createAclsApi>> {
  const existing = new Set([...image.security.acls.values()].map(keyOf));
  const records: MetadataRecord[] = [];
  const results = creations.map((acl) => {
    if (security.authorizer === null) return noAuthorizer;
    if (isExcessive(creations))
      return { errorCode: excessive.code, errorMessage: excessive.message };
    const errorMessage = aclProblem(acl);
    if (errorMessage !== null) return { errorCode: errorCode.invalidRequest, errorMessage };
    if (!existing.has(keyOf(acl)))
      records.push({ type: 'acl', body: { ...acl, id: randomUuid(random) } });
    existing.add(keyOf(acl));
    return done;
  });
  return { records, response: { results } };
}

export function deleteAcls(
  { image, security }: Tenure,
  { filters }: RequestOf<typeof deleteAclsApi>,
): Decision<ResponseInput<typeof deleteAclsApi>> {
  const refused = (error: { errorCode: number; errorMessage: string }) => ({
    records: noRecords,
    response: { filterResults: filters.map(() => ({ ...error, matchingAcls: [] })) },
  });
  if (security.authorizer === null) return refused(noAuthorizer);
  const acls = [...image.security.acls.values()];
  const found: (typeof acls)[] = [];
  let count = 0;
  for (const filter of filters) {
    found.push(acls.filter((acl) => matches(filter, acl)));
    count += found.at(-1)!.length;
    if (isExcessive({ length: Math.max(count, filters.length) })) {
      return refused({ errorCode: errorCode.invalidRequest, errorMessage: excessive.message });
    }
  }
  const ids = new Set(found.flat().map(({ id }) => id));
  return {
    records: [...ids].map((id) => ({ type: 'remove-acl', body: { id } })),
    response: {
      filterResults: found.map((some, i) => ({
        ...(hasKnownNumbers(filters[i]!)
          ? { errorCode: errorCode.none }
          : { errorCode: errorCode.invalidRequest, errorMessage: unknownNumber }),
        matchingAcls: some.map((acl) => ({ ...acl, errorCode: errorCode.none })),
      })),
    },
  };
}
