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
const keysSetting = 'sasl.oauthbearer.jwks.endpoint.url';
const handler = 'sasl.server.callback.handler.class';
const validator = 'OAuthBearerValidatorCallbackHandler';
const kafkaHandlers = [
  'PlainServerCallbackHandler',
  'ScramServerCallbackHandler',
  'OAuthBearerUnsecuredValidatorCallbackHandler',
  validator,
];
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

/** `implied`: the controller's listener, where its protocol has no SASL. Throws a SettingError. */
export function readSasl(scoped: Scoped, use: 'client' | 'controller' | 'implied'): StoredSasl {
  const mechanisms = (use === 'implied' ? withPasswords : readMechanisms(scoped)).filter(
    (name) => name !== 'OAUTHBEARER' || use === 'client' || controllerTakesTokens(scoped.of(name)),
  );
  for (const name of mechanisms) {
    scoped.of(name).checkClass(handler, ...kafkaHandlers);
  }
  const limits = mechanisms.map((name) => [
    name,
    numberOf(scoped.of(name), 'connections.max.reauth.ms', 0, Number.MAX_SAFE_INTEGER) ?? 0,
  ]);
  const modules = mechanisms.map((name) => scoped.of(name).text(jaas));
  const users = [...plainUsersOf(modules[mechanisms.indexOf('PLAIN')] ?? '')];
  if (users.length > mostUsers)
    throw scoped.of('PLAIN').error(jaas, `give at most ${mostUsers} users`);
  return {
    mechanisms,
    maxReauthMs: Object.fromEntries(limits),
    plainUsers: users.map(([name, password]) => storedUser(name, password, 1)),
    tokens: mechanisms.includes('OAUTHBEARER')
      ? readTokens(scoped.of('OAUTHBEARER'))
      : { principalClaim: 'sub', clockSkewMs: 0 },
  };
}

/** Comments and other options are matched too, so that no user is found inside them. */
const jaasPart =
  /\/\*.*?(?:\*\/|$)|(?:\/\/|#)[^\n]*|([^\s=;]+)(?:\s*=\s*(?:"((?:[^"\\]|\\.)*)"|'([^']*)'|([^\s;]+)))?/gs;

/** Passwords by user. Of two options with one name, the later one wins, as in Kafka. */
function plainUsersOf(module: string): Map<string, string> {
  const users = new Map<string, string>();
  for (const [, option = '', quoted, single, bare] of module.matchAll(jaasPart)) {
    const password = quoted?.replace(/\\(.)/g, '$1') ?? single ?? bare;
    if (/^user_.{1,255}$/.test(option) && password) users.set(option.slice(5), password);
  }
  return users;
}

/**
 * Nodes need no tokens. The controller takes them only where it checks them as strictly as the
 * brokers: with keys of its own, or with common checks that no listener overrides.
 */
function controllerTakesTokens(scoped: Scoped): boolean {
  if (scoped.nameOf(keysSetting) !== keysSetting) return true;
  const isOverridden = scoped.isAnyGiven(/^listener\.name\..*\.sasl\.oauthbearer\./);
  if (scoped.text(keysSetting) !== undefined && !isOverridden) return true;
  const remedy = `set ${scoped.ownName(keysSetting)} if clients need them there`;
  scoped.warn(enabled, `listener ${scoped.listener} accepts no tokens: ${remedy}`);
  return false;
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
  const keysUrl = scoped.text(keysSetting);
  scoped.checkClass(`${prefix}jwt.validator.class`, 'DefaultJwtValidator', 'BrokerJwtValidator');
  if (keysUrl === undefined) {
    const problem = `listener ${scoped.listener} accepts unsigned tokens for any user`;
    const remedy = `set ${scoped.ownName(keysSetting)} to verify signatures`;
    if (expectsSignatures(scoped)) {
      const other = `leave OAUTHBEARER out of ${scoped.ownName(enabled)}`;
      throw scoped.error(keysSetting, `without it, ${problem}: ${remedy}, or ${other}`);
    }
    scoped.warn(enabled, `${problem}: ${remedy}`);
  } else if (!/^(https?|file):/.test(keysUrl) || !URL.canParse(keysUrl)) {
    throw scoped.error(keysSetting, 'expected an http, https or file URL');
  }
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

/** Keys anywhere show that signatures matter, unless the listener names the unsecured handler. */
function expectsSignatures(scoped: Scoped): boolean {
  const named = scoped.text(handler);
  if (named !== undefined) return named.endsWith(validator);
  const module = scoped.text(jaas) ?? '';
  return scoped.isAnyGiven(/jwks|jwt\.validator/) || /jwks|introspection/i.test(module);
}
