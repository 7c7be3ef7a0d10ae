/**
 * The security of a hostile run. A third of the clients are super users, a third have some rights,
 * and a third never authenticate: they send mutated SASL tokens, and must get no other response.
 */

import type { RandomStream } from '../../src/host/random.ts';
import { saslHandshakeApi } from '../../src/kafka/protocol/apis/17-sasl-handshake.ts';
import { saslAuthenticateApi } from '../../src/kafka/protocol/apis/36-sasl-authenticate.ts';
import { errorCode } from '../../src/kafka/protocol/errors.ts';
import { encodeResponse } from '../../src/kafka/protocol/message.ts';
import type { Channel } from '../../src/kafka/rpc/contract.ts';
import { errorAnswer } from '../../src/kafka/rpc/error-answers.ts';
import type { SecurityConfig } from '../../src/kafka/security/config.ts';
import { utf8 } from '../../src/kafka/security/sasl/encoding.ts';
import { acl, plainToken, securityOf } from '../../test/kafka/security/secured.ts';
import type { Call } from './hostile-client.ts';
import { mutate } from './mutations.ts';

const users = ['root', 'limited', null] as const;
const rights = [
  'all topic fuzz-0',
  'read topic fuzz-*',
  'all group group-1',
  'all transactionalId txn-1',
];
const timeoutUs = 8_000_000;

export const hostileSecurity = (): SecurityConfig =>
  securityOf(['root', 'limited'], {
    authorizer: { superUsers: ['User:root'], allowEveryoneIfNoAclFound: false },
    bootstrap: rights.map((right, n) => ({
      type: 'acl',
      body: { ...acl('limited', right), id: `${String(n).repeat(21)}A` },
    })),
  });

/** None of them is valid. */
const exchanges: readonly (readonly [mechanism: string, ...tokens: string[]])[] = [
  ['PLAIN', '\0root\0guess'],
  ['SCRAM-SHA-256', 'n,,n=root,r=abc', 'c=biws,r=abc,p=AAAA'],
  ['SCRAM-SHA-512', 'n,a=root,n=root,r=abc,x=y', 'c=biws,r=abc,p='],
  ['ORDEAL-NODE', 'n,,n=node,r=abc', 'c=biws,r=abc,p=AAAA'],
  ['OAUTHBEARER', 'n,,\x01auth=Bearer eyJhbGciOiJub25lIn0.eyJzdWIiOiJyb290In0.\x01\x01', '\x01'],
];

/** Sends the SASL requests that precede the next request of a client. */
export function logIn(channel: Channel, client: number, random: RandomStream): void {
  const user = users[client % users.length]!;
  if (user === null ? random.int(2) === 0 : channel.connected) return;
  const [mechanism, ...texts] = exchanges[user === null ? random.int(exchanges.length) : 0]!;
  const tokens =
    user !== null
      ? [plainToken(user)]
      : texts.map((text) => (random.int(2) === 0 ? utf8(text) : mutate(random, utf8(text), 0)));
  channel.send(saslHandshakeApi, 1, { mechanism }, timeoutUs, () => {});
  for (const authBytes of tokens)
    channel.send(saslAuthenticateApi, random.int(3), { authBytes }, timeoutUs, () => {});
}

/** Within an exchange, Kafka answers any request with ILLEGAL_SASL_STATE for each of its parts. */
export function gotPastAuthentication(
  client: number,
  { api, version, body }: Call,
  response: unknown,
): boolean {
  if (users[client % users.length] !== null || /^(ApiVersions|Sasl)/.test(api.name)) return false;
  const rejection = errorAnswer(api, version, body, errorCode.illegalSaslState);
  if (rejection === null) return true;
  const bytesOf = (one: unknown): string => encodeResponse(api, version, 0, one).join();
  return bytesOf(response) !== bytesOf(rejection);
}
