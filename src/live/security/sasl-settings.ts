/** Reads the SASL settings of a listener. Passwords become SCRAM verifiers here. */
import { pbkdf2Sync, randomBytes } from 'node:crypto';
import {
  type ConfiguredUser,
  type SaslMechanism,
  type SaslSettings,
  saslMechanisms,
  type TokenSettings,
} from '../../kafka/security/config.ts';
import { minIterations, verifierOf } from '../../kafka/security/sasl/scram-keys.ts';
import { listOf, numberOf, type Scoped, type Source } from './scoped.ts';

/** A user's verifier, with its bytes in base64. */
export interface StoredUser extends Pick<ConfiguredUser, 'name' | 'mechanism' | 'iterations'> {
  readonly salt: string;
  readonly storedKey: string;
  readonly serverKey: string;
}

export interface StoredSasl extends Pick<SaslSettings, 'mechanisms' | 'maxReauthMs'> {
  readonly plainUsers: readonly StoredUser[];
  readonly tokens: Omit<TokenSettings, 'verify'> & { readonly keysUrl?: string };
}

const usersSetting = 'ordeal.users';
const enabled = 'sasl.enabled.mechanisms';
const jaas = 'sasl.jaas.config';
const mostUsers = 1000;
/** OAUTHBEARER accepts unsigned tokens by default, so it has to be asked for. */
const withPasswords = saslMechanisms.filter((name) => name !== 'OAUTHBEARER');

function storedUser(name: string, password: string, mechanism: 1 | 2): StoredUser {
  const salt = randomBytes(16);
  const [digest, length] = mechanism === 1 ? (['sha256', 32] as const) : (['sha512', 64] as const);
  const salted = pbkdf2Sync(password, salt, minIterations, length, digest);
  const { storedKey, serverKey } = verifierOf(salted, {
    mechanism,
    salt,
    iterations: minIterations,
  });
  const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64');
  return {
    name,
    mechanism,
    iterations: minIterations,
    salt: text(salt),
    storedKey: text(storedKey),
    serverKey: text(serverKey),
  };
}

/** The users of `ordeal.users`, for both SCRAM mechanisms and PLAIN. Throws a SettingError. */
export function readUsers(given: Source): StoredUser[] {
  const entries = listOf(given, usersSetting) ?? [];
  if (entries.length > mostUsers)
    throw given.error(usersSetting, `give at most ${mostUsers} users`);
  const names = new Set<string>();
  return entries.flatMap((entry, index) => {
    const [, name, password = ''] = /^([^:]+):(.+)$/s.exec(entry) ?? [];
    if (name === undefined) {
      throw given.error(
        usersSetting,
        `entry ${index + 1} is not of the form name:password. A password cannot contain a comma`,
      );
    }
    if (names.has(name))
      throw given.error(usersSetting, `entry ${index + 1} repeats a user: remove it`);
    names.add(name);
    return [storedUser(name, password, 1), storedUser(name, password, 2)];
  });
}

/** `isForNodes`: SASL was not configured for this listener, so it adds no weaker mechanism. */
export function readSasl(scoped: Scoped, isForNodes: boolean): StoredSasl {
  const mechanisms = isForNodes ? withPasswords : readMechanisms(scoped);
  const limits = mechanisms.map((name) => [
    name,
    numberOf(scoped.of(name), 'connections.max.reauth.ms', 0, Number.MAX_SAFE_INTEGER) ?? 0,
  ]);
  const modules = mechanisms.map((name) => scoped.of(name).text(jaas));
  const module = modules[mechanisms.indexOf('PLAIN')] ?? '';
  const users = [
    ...module.matchAll(
      /(?:^|\s)user_([^\s=]{1,255})\s*=\s*(?:"((?:[^"\\]|\\.)*)"|'([^']*)'|([^\s;]+))/g,
    ),
  ];
  if (users.length > mostUsers)
    throw scoped.of('PLAIN').error(jaas, `give at most ${mostUsers} users`);
  return {
    mechanisms,
    maxReauthMs: Object.fromEntries(limits),
    plainUsers: users.map(([, name, quoted, single, bare]) =>
      storedUser(name!, quoted?.replace(/\\(.)/g, '$1') ?? single ?? bare!, 1),
    ),
    tokens: mechanisms.includes('OAUTHBEARER')
      ? readTokens(scoped.of('OAUTHBEARER'))
      : { principalClaim: 'sub', clockSkewMs: 0 },
  };
}

function readMechanisms(scoped: Scoped): readonly SaslMechanism[] {
  const listed = listOf(scoped, enabled);
  if (listed === undefined) return withPasswords;
  const known = [...new Set(listed)].filter((name) =>
    saslMechanisms.includes(name as SaslMechanism),
  );
  const choices = saslMechanisms.join(', ');
  if (known.length === 0) throw scoped.error(enabled, `expected some of ${choices}`);
  if (known.length < new Set(listed).size)
    scoped.warn(enabled, `only these mechanisms are supported: ${choices}`);
  return known as SaslMechanism[];
}

function readTokens(scoped: Scoped): StoredSasl['tokens'] {
  const prefix = 'sasl.oauthbearer.';
  const urlSetting = `${prefix}jwks.endpoint.url`;
  const keysUrl = scoped.text(urlSetting);
  if (keysUrl === undefined) {
    scoped.warn(
      enabled,
      `listener ${scoped.listener} accepts unsigned tokens for any user: set ${urlSetting} to verify signatures`,
    );
  } else if (!/^(https?|file):/.test(keysUrl) || !URL.canParse(keysUrl)) {
    throw scoped.error(urlSetting, 'expected an http, https or file URL');
  } else scoped.text('sasl.server.callback.handler.class');
  const issuer = scoped.text(`${prefix}expected.issuer`);
  const audiences = listOf(scoped, `${prefix}expected.audience`);
  const skewSeconds =
    numberOf(scoped, `${prefix}clock.skew.seconds`, 0, 86_400) ?? (keysUrl ? 30 : 0);
  return {
    principalClaim: scoped.text(`${prefix}sub.claim.name`) ?? 'sub',
    clockSkewMs: 1000 * skewSeconds,
    ...(issuer && { issuer }),
    ...(audiences && { audiences }),
    ...(keysUrl && { keysUrl }),
  };
}
