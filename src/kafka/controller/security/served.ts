/** The security APIs that the active controller decides. Brokers forward them. */

import { createAclsApi } from '../../protocol/apis/30-create-acls.ts';
import { deleteAclsApi } from '../../protocol/apis/31-delete-acls.ts';
import { alterClientQuotasApi } from '../../protocol/apis/49-alter-client-quotas.ts';
import { alterUserScramCredentialsApi } from '../../protocol/apis/51-alter-user-scram-credentials.ts';
import type { Api, ResponseInput } from '../../protocol/schema.ts';
import type { Request } from '../../rpc/contract.ts';
import { errorAnswer } from '../../rpc/error-answers.ts';
import { isRequestOf } from '../../rpc/request.ts';
import { type ServedApi, serve } from '../../rpc/served-api.ts';
import { isWellFormed } from '../../security/acl/filter.ts';
import type { Decider, Decisions } from '../served.ts';
import { createAcls, deleteAcls } from './acls.ts';
import { alterCredentials } from './credentials.ts';
import { alterQuotas } from './quotas.ts';

/** Kafka closes the connection for such a request, so a broker must not forward it. */
export function isMalformed(request: Request): boolean {
  if (isRequestOf(request, createAclsApi)) return !request.body.creations.every(isWellFormed);
  return isRequestOf(request, deleteAclsApi) && !request.body.filters.every(isWellFormed);
}

function decided<A extends Api>(api: A, decide: Decisions<A>['decide']): ServedApi<Decider> {
  const refuse: Decisions<A>['refuse'] = (code, body, version) =>
    errorAnswer(api, version, body, code) as ResponseInput<A>;
  return serve(api, [api.minVersion, api.maxVersion], (decider: Decider, request) => {
    if (isMalformed(request)) request.disconnect();
    else decider.decide(request, { decide, refuse });
  });
}

export const decidedSecurityApis: readonly ServedApi<Decider>[] = [
  decided(createAclsApi, createAcls),
  decided(deleteAclsApi, deleteAcls),
  decided(alterClientQuotasApi, alterQuotas),
  decided(alterUserScramCredentialsApi, alterCredentials),
];
