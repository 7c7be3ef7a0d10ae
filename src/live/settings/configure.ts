/** From a user's settings and options to a layout. `serve` and `cluster()` share these steps. */

import type { NodeId, Uuid } from '../../base/ids.ts';
import type { ListenerConfig } from '../../kafka/listeners.ts';
import { addressText, isBeyondLoopback, loopback } from '../addresses.ts';
import type { ClusterFile } from '../cluster-file.ts';
import { foundingIds, type Layout, listenersOf, openListeners } from '../layout.ts';
import { authenticates, readSecurity, type SecuritySettings } from '../security/settings.ts';
import { type GivenSettings, SettingError } from './given.ts';
import { mostNodeId, readClusterId, readMember, readNodeId } from './identity-settings.ts';
import { type ListenerOptions, readListeners } from './listener-settings.ts';
import { readNodeSettings } from './node-settings.ts';
import { checkDiscovery } from './quorum-discovery.ts';

export interface WantedNodes {
  readonly brokers?: number | undefined;
  readonly nodeIds?: readonly NodeId[] | undefined;
}

/**
 * The ids of the nodes that the cluster begins with. Settings with a `node.id` describe one node,
 * as in Kafka. If more are wanted, they get the following ids. Throws a SettingError.
 */
export function chooseIds(
  given: GivenSettings,
  { brokers, nodeIds }: WantedNodes,
  kept: ClusterFile | null,
): readonly NodeId[] {
  const first = readNodeId(given);
  if (nodeIds !== undefined) {
    if (new Set(nodeIds).size < nodeIds.length) {
      throw new SettingError('a node id occurs twice: give each node its own');
    }
    if (nodeIds.length !== (brokers ?? nodeIds.length)) {
      throw new SettingError(`${brokers} brokers need ${brokers} node ids, not ${nodeIds.length}`);
    }
    if (first === undefined || first === nodeIds[0]) return nodeIds;
    throw given.error('node.id', `the first node id is given as ${nodeIds[0]}: remove one of them`);
  }
  const count = brokers ?? kept?.brokers ?? (first === undefined ? 3 : 1);
  const stored = kept?.brokers === count ? foundingIds(kept) : undefined;
  if (stored !== undefined && (first ?? stored[0]) === stored[0]) return stored;
  if ((first ?? 1) + count - 1 > mostNodeId) {
    throw given.error('node.id', `expected at most ${mostNodeId - count + 1} for ${count} nodes`);
  }
  return Array.from({ length: count }, (_, index) => (first ?? 1) + index);
}

export interface Configured {
  /** Undefined if any id will do. */
  readonly clusterId: Uuid | undefined;
  readonly layout: Pick<Layout, 'settings' | 'security' | 'listeners' | 'member' | 'rack'>;
}

/** Reads all remaining settings, and adds its warnings to `given`. Throws a SettingError. */
export function configure(
  given: GivenSettings,
  ids: readonly NodeId[],
  options: Omit<ListenerOptions, 'brokers'>,
): Configured {
  const member = readMember(given, ids);
  const clusterId = readClusterId(given, member);
  const listeners = readListeners(given, { ...options, brokers: ids.length });
  const rack = given.text('broker.rack') ?? null;
  const security = readSecurity(given, listeners, member?.roles);
  const ports = { listeners, brokers: ids.length, port: options.port };
  checkDiscovery(
    given,
    ids,
    ids.map((_, at) => listenersOf(ports, at + 1)),
  );
  const settings = readNodeSettings(given);
  const layout = { settings, security, listeners, rack, ...(member && { member }) };
  const whole = { ...layout, ...ports };
  const last = Math.max(...ids.flatMap((_, at) => openListeners(whole, at + 1).map(highestPort)));
  if (last > 65_535) throw given.error('listeners', `port ${last} does not exist: use lower ports`);
  for (const listener of openListeners(whole, 1)) {
    const warning = exposureWarning(listener, security);
    if (warning !== null) given.warn(null, warning);
  }
  return { clusterId, layout };
}

const highestPort = ({ port, advertised }: ListenerConfig): number =>
  Math.max(port, advertised.port);

/** Null if the listener is on loopback or authenticates its clients. */
export function exposureWarning(
  { name, port, bindHost: host = loopback }: ListenerConfig,
  { listeners }: SecuritySettings,
): string | null {
  if (!isBeyondLoopback(host)) return null;
  if (listeners.some((listener) => listener.name === name && authenticates(listener))) return null;
  return (
    `listener ${name} on ${addressText({ host, port })} has no authentication: anyone who can ` +
    'reach it can connect. Use SASL or mutual TLS, or listen on 127.0.0.1'
  );
}
