/** The security APIs that every node answers from its own metadata. */

import type { NodeConfig } from '../config.ts';
import type { MetadataImage } from '../metadata/image.ts';
import { saslHandshakeApi } from '../protocol/apis/17-sasl-handshake.ts';
import { describeAclsApi } from '../protocol/apis/29-describe-acls.ts';
import { saslAuthenticateApi } from '../protocol/apis/36-sasl-authenticate.ts';
import { describeClientQuotasApi } from '../protocol/apis/48-describe-client-quotas.ts';
import { describeUserScramCredentialsApi } from '../protocol/apis/50-describe-user-scram-credentials.ts';
import { errorCode } from '../protocol/errors.ts';
import type { RequestOf, ResponseInput } from '../protocol/schema.ts';
import { type Handler, type ServedApi, serve } from '../rpc/served-api.ts';
import { isWellFormed, matches } from './acl/filter.ts';
import type { Acl } from './acl/model.ts';
import { noSecurity } from './config.ts';
import { describeQuotas } from './quota/describe.ts';
import { noToken } from './sasl/exchange.ts';
import { credentialOf } from './sasl/mechanisms.ts';
import { scramMechanisms } from './sasl/scram-keys.ts';

export interface NodeView {
  readonly config: NodeConfig;
  readonly image: MetadataImage;
}

export const noAuthorizer = {
  errorCode: errorCode.securityDisabled,
  errorMessage: 'No Authorizer is configured.',
} as const;

const describeAcls: Handler<NodeView, typeof describeAclsApi> = ({ config, image }, request) => {
  if (!isWellFormed(request.body)) request.disconnect();
  else if (!config.security?.authorizer) request.respond({ ...noAuthorizer, resources: [] });
  else {
    const resources = new Map<string, Acl & { readonly acls: Acl[] }>();
    for (const acl of image.security.acls.values()) {
      if (!matches(request.body, acl)) continue;
      const key = `${acl.resourceType} ${acl.patternType} ${acl.resourceName}`;
      if (!resources.has(key)) resources.set(key, { ...acl, acls: [] });
      resources.get(key)!.acls.push(acl);
    }
    request.respond({
      errorCode: errorCode.none,
      errorMessage: '',
      resources: [...resources.values()],
    });
  }
};

type DescribeUsers = typeof describeUserScramCredentialsApi;

function describeUsers(
  { config, image }: NodeView,
  { users }: RequestOf<DescribeUsers>,
): ResponseInput<DescribeUsers> {
  const { security = noSecurity } = config;
  const isAll = users === null || users.length === 0;
  const times = new Map<string, number>();
  for (const { name } of isAll ? [...image.security.credentials, ...security.users] : users) {
    times.set(name, (times.get(name) ?? 0) + 1);
  }
  const results = [...times].map(([user, count]) => {
    const failed = (code: number, errorMessage: string) => ({
      user,
      errorCode: code,
      errorMessage,
      credentialInfos: [],
    });
    if (count > 1 && !isAll)
      return failed(errorCode.duplicateResource, `The request names ${user} twice.`);
    const credentialInfos = Object.values(scramMechanisms).flatMap((mechanism) => {
      const found = credentialOf({ image, security }, user, mechanism);
      return found === undefined ? [] : { mechanism, iterations: found.iterations };
    });
    if (credentialInfos.length === 0)
      return failed(errorCode.resourceNotFound, `${user} has no credentials.`);
    return { user, errorCode: errorCode.none, errorMessage: '', credentialInfos };
  });
  return { errorCode: errorCode.none, errorMessage: '', results };
}

/** SASL requests reach a handler only where no exchange can start or is in progress. */
export const securityApis: readonly ServedApi<NodeView>[] = [
  serve(saslHandshakeApi, [0, 1], (_, request) =>
    request.respond({ errorCode: errorCode.illegalSaslState, mechanisms: [] }),
  ),
  serve(saslAuthenticateApi, [0, 2], (_, request) =>
    request.respond({
      errorCode: errorCode.illegalSaslState,
      errorMessage: 'No SASL exchange is in progress.',
      authBytes: noToken,
    }),
  ),
  serve(describeAclsApi, [1, 3], describeAcls),
  serve(describeUserScramCredentialsApi, [0, 0], (node: NodeView, request) =>
    request.respond(describeUsers(node, request.body)),
  ),
];

export const servedDescribeClientQuotas: ServedApi<NodeView> = serve(
  describeClientQuotasApi,
  [0, 1],
  ({ image }: NodeView, request) => request.respond(describeQuotas(image.security, request.body)),
);
