/**
 * Security settings that no listener has read. One that would keep clients out is an error, because
 * its author believes in a protection that does not exist. Any other gets a warning.
 */
import { isSecuritySetting } from '../../kafka/metadata/security-settings.ts';
import type { GivenSetting, GivenSettings } from '../settings/given.ts';
import { protocolMap } from '../settings/listener-settings.ts';

const prefix = 'listener.name.';
const restriction = /\.(client\.auth|truststore|principal|enabled|expected|reauth)(\.|$)/;

/** Whether it lists the users or keys that a server accepts. */
export const isCredentialSetting = (name: string): boolean =>
  /^ordeal\.users$|jwks\.endpoint\.url$|^listener\.name\..*\.sasl\.jaas\.config$/.test(name);

/** `listeners` says by name whether each authenticates. Throws a SettingError. */
export function checkUnused(
  given: GivenSettings,
  listeners: ReadonlyMap<string, boolean>,
  isBroker: boolean,
): void {
  // Nodes often share their settings, so the map may name listeners of other nodes.
  const mapped = given.list(protocolMap).map((entry) => entry.split(':')[0]!.trim());
  for (const setting of given.unread.filter(({ name }) => isSecuritySetting(name))) {
    const { name } = setting;
    const isFor = (listener: string): boolean =>
      name.startsWith(`${prefix}${listener.toLowerCase()}.`);
    const own = [...listeners.keys()].find(isFor);
    const isElsewhere = own === undefined && (!isBroker || mapped.some(isFor));
    const problem = isElsewhere ? null : problemOf(setting, own, listeners);
    if (problem !== null) throw given.error(name, problem);
    const why = /^sasl\.mechanism\./.test(name)
      ? ': nodes authenticate with a secret of the cluster'
      : ' with these listeners';
    given.warn(name, `${name} has no effect${why}`);
  }
}

function problemOf(
  { name, value }: GivenSetting,
  own: string | undefined,
  listeners: ReadonlyMap<string, boolean>,
): string | null {
  if (value === '') return null;
  if (name === 'allow.everyone.if.no.acl.found' && /^false$/i.test(value)) {
    return 'without an authorizer, everyone is allowed: set authorizer.class.name, or remove it';
  }
  if (name.startsWith(prefix) && own === undefined) {
    if (!isCredentialSetting(name) && !restriction.test(name)) return null;
    const names = [...listeners.keys()].join(', ').toLowerCase();
    return `it names no listener: use one of ${names}. In a variable, write _ as __`;
  }
  const subject = own === undefined ? 'no listener has' : `listener ${own} does not have`;
  const remedy = `change listeners or ${protocolMap}, or remove the setting`;
  const isProtected =
    own === undefined ? [...listeners.values()].includes(true) : listeners.get(own);
  if (name.endsWith('ssl.client.auth') && /^required$/i.test(value) && (own || !isProtected)) {
    return `${subject} TLS, so no certificate is checked: ${remedy}`;
  }
  if (isProtected || !isCredentialSetting(name)) return null;
  return `${subject} SASL, so clients need no credentials: ${remedy}`;
}
