/** A live cluster's security settings, as plain data that can be sent to a node's process. */
import type { TlsOptions } from '../../host/network.ts';
import type { NodeConfig } from '../../kafka/config.ts';
import {
  type ListenerConfig,
  type NodeListeners,
  usesSasl,
  usesTls,
} from '../../kafka/listeners.ts';
import type { AuthorizerSettings, QuotaWindow } from '../../kafka/security/config.ts';
import type { GivenSettings } from '../settings/given.ts';
import { parseRules, rulesSetting } from './principal-rules.ts';
import { readSasl, readUsers, type StoredSasl, type StoredUser } from './sasl-settings.ts';
import { flagOf, numberOf, Scoped } from './scoped.ts';
import { readTls } from './tls-settings.ts';
import { checkUnused, isCredentialSetting } from './unused-settings.ts';

export interface ListenerSettings {
  readonly name: string;
  readonly sasl?: StoredSasl;
  readonly tls?: TlsOptions;
  readonly principalRules?: string;
}

export interface SecuritySettings {
  readonly listeners: readonly ListenerSettings[];
  readonly users: readonly StoredUser[];
  readonly authorizer: AuthorizerSettings | null;
  readonly quotaWindow: QuotaWindow;
  /** Whether nodes must prove that they are nodes. */
  readonly needsSecret: boolean;
  readonly nodeSecret?: string;
}

export const secretSetting = 'ordeal.node.secret';
const standardAuthorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
const leastSecretLength = 16;

export const authenticates = ({ sasl, tls }: ListenerSettings): boolean =>
  sasl !== undefined || tls?.clientAuth === 'required';

/** `roles` is given if the other nodes run elsewhere. Throws a SettingError. */
export function readSecurity(
  given: GivenSettings,
  { broker, controller }: NodeListeners,
  roles: NodeConfig['roles'] | undefined,
): SecuritySettings {
  const isMember = roles !== undefined;
  const hasSecret = isMember && given.names.includes(secretSetting);
  const authorizer = readAuthorizer(given);
  const forClients = broker.map((listener) => readListener(given, listener, 'client'));
  const own = readListener(given, controller, 'controller');
  // A controller-only node cannot see the brokers' listeners. If they authenticate, it has a secret.
  const isProtected =
    forClients.some(authenticates) ||
    (roles?.broker === false && (hasSecret || given.names.some(isCredentialSetting)));
  // Otherwise the controller's listener would be a way around the others.
  const forNodes =
    isProtected && !authenticates(own)
      ? { ...own, sasl: readSasl(new Scoped(given, own.name), 'implied') }
      : own;
  const listeners = [...forClients, forNodes];
  const hasSasl = listeners.some(({ sasl }) => sasl !== undefined);
  const users = hasSasl ? readUsers(given) : [];
  const needsSecret = hasSecret || authorizer !== null || listeners.some(authenticates);
  const nodeSecret = needsSecret ? readSecret(given, isMember) : undefined;
  const quotaWindow = {
    samples: numberOf(given, 'quota.window.num', 1, 1000) ?? 11,
    sampleMs: 1000 * (numberOf(given, 'quota.window.size.seconds', 1, 86_400) ?? 1),
  };
  for (const { name, sasl } of forClients) {
    const hasUsers = sasl === undefined || users.length + sasl.plainUsers.length > 0;
    if (hasUsers || sasl.mechanisms.includes('OAUTHBEARER')) continue;
    given.warn(null, `listener ${name} has no configured users: set ordeal.users=name:password`);
  }
  const protections = new Map(listeners.map((one) => [one.name, authenticates(one)]));
  checkUnused(given, protections, roles?.broker !== false);
  return {
    listeners,
    users,
    authorizer,
    quotaWindow,
    needsSecret,
    ...(nodeSecret && { nodeSecret }),
  };
}

function readListener(
  given: GivenSettings,
  { name, protocol }: ListenerConfig,
  use: 'client' | 'controller',
): ListenerSettings {
  const scoped = new Scoped(given, name);
  scoped.checkClass('principal.builder.class', 'DefaultKafkaPrincipalBuilder');
  const tls = usesTls(protocol) ? readTls(scoped, usesSasl(protocol)) : undefined;
  const principalRules = tls === undefined ? undefined : scoped.text(rulesSetting);
  if (principalRules !== undefined && parseRules(principalRules) === null) {
    throw scoped.error(
      rulesSetting,
      'expected DEFAULT or RULE:pattern/replacement/[L|U], with commas between',
    );
  }
  return {
    name,
    ...(tls && { tls }),
    ...(principalRules && { principalRules }),
    ...(usesSasl(protocol) && { sasl: readSasl(scoped, use) }),
  };
}

function readAuthorizer(given: GivenSettings): AuthorizerSettings | null {
  const name = given.text('authorizer.class.name');
  if (name === undefined) return null;
  if (name !== standardAuthorizer)
    throw given.error('authorizer.class.name', `expected ${standardAuthorizer}`);
  const superUsers = (given.text('super.users') ?? '')
    .split(';')
    .map((user) => user.trim())
    .filter((user) => user !== '');
  if (superUsers.some((user) => !user.includes(':'))) {
    throw given.error(
      'super.users',
      'expected principals such as User:admin, with semicolons between',
    );
  }
  return { superUsers, allowEveryoneIfNoAclFound: flagOf(given, 'allow.everyone.if.no.acl.found') };
}

function readSecret(given: GivenSettings, isMember: boolean): string | undefined {
  const secret = given.text(secretSetting);
  if (secret === undefined ? !isMember : secret.length >= leastSecretLength) return secret;
  throw given.error(
    secretSetting,
    `nodes that start separately authenticate to each other with it: give every node the same ` +
      `random text of at least ${leastSecretLength} characters`,
  );
}
