/** From the settings of a live cluster to the security of its nodes and of its own client. */
import { readFile } from 'node:fs/promises';
import type {
  Claims,
  ConfiguredUser,
  ListenerSecurity,
  SecurityConfig,
} from '../../kafka/security/config.ts';
import { parseRules } from './principal-rules.ts';
import type { StoredSasl, StoredUser } from './sasl-settings.ts';
import type { ListenerSettings, SecuritySettings } from './settings.ts';

const userOf = (user: StoredUser): ConfiguredUser => ({
  ...user,
  salt: Buffer.from(user.salt, 'base64'),
  storedKey: Buffer.from(user.storedKey, 'base64'),
  serverKey: Buffer.from(user.serverKey, 'base64'),
});

export function nodeSecurity({
  listeners,
  users,
  authorizer,
  quotaWindow,
  nodeSecret,
}: SecuritySettings): SecurityConfig {
  return {
    listeners: new Map(listeners.map((listener) => [listener.name, listenerSecurity(listener)])),
    users: users.map(userOf),
    authorizer,
    quotaWindow,
    ...(nodeSecret && { nodeSecret }),
  };
}

function listenerSecurity({ sasl, tls, principalRules }: ListenerSettings): ListenerSecurity {
  const verify = sasl?.tokens.keysUrl && tokenVerifier(new URL(sasl.tokens.keysUrl), sasl.tokens);
  return {
    ...(tls && { tls }),
    ...(principalRules && { userOfSubject: parseRules(principalRules)! }),
    ...(sasl && {
      sasl: {
        ...sasl,
        isRequired: true,
        plainUsers: sasl.plainUsers.map(userOf),
        tokens: { ...sasl.tokens, ...(verify && { verify }) },
      },
    }),
  };
}

/** Keys are loaded on first use, so the identity provider may start after the cluster. */
function tokenVerifier(
  url: URL,
  { clockSkewMs }: StoredSasl['tokens'],
): (token: string) => Promise<Claims> {
  let remote: import('jose').JWTVerifyGetKey | undefined;
  return async (token) => {
    const { createLocalJWKSet, createRemoteJWKSet, jwtVerify } = await import('jose');
    if (url.protocol !== 'file:') remote ??= createRemoteJWKSet(url);
    try {
      const keys = remote ?? createLocalJWKSet(JSON.parse(await readFile(url, 'utf8')));
      return (await jwtVerify(token, keys, { clockTolerance: clockSkewMs / 1000 })).payload;
    } catch (error) {
      // A message can quote the token or the file of keys. A code cannot.
      const { code, name } = error as NodeJS.ErrnoException;
      throw new Error(`its token could not be verified (${code ?? name})`);
    }
  };
}
