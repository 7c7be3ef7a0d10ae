/**
 * Settings with which a node finds its cluster without a list of voters. None is supported, so a
 * node would found a cluster of its own. That is right only if the settings point to no other node.
 */
import { hostname } from 'node:os';
import type { NodeId } from '../../base/ids.ts';
import type { Address } from '../../host/network.ts';
import type { ListenerConfig, NodeListeners } from '../../kafka/listeners.ts';
import { isBeyondLoopback, isWildcard, loopback, parseAddress } from '../addresses.ts';
import type { GivenSettings } from './given.ts';

export const bootstrapServers = 'controller.quorum.bootstrap.servers';
export const listVoters = 'list the controllers as id@host:port in controller.quorum.voters';

/** `local` are the listeners of the nodes `ids`. Throws a SettingError. */
export function checkDiscovery(
  given: GivenSettings,
  ids: readonly NodeId[],
  local: readonly NodeListeners[],
): void {
  if (given.names.includes('controller.quorum.voters')) return;
  const foreign = given.list(bootstrapServers).findIndex((entry) => {
    const address = parseAddress(entry.replace(/^\w+:\/\//, ''));
    return address === null || !local.some((node) => isControllerOf(node, address));
  });
  if (foreign >= 0) {
    const problem = `entry ${foreign + 1} is not this node, and dynamic quorums are not supported`;
    throw given.error(bootstrapServers, `${problem}: ${listVoters}`);
  }
  // The only broker of a ZooKeeper cluster has the id 0 or 1, and replicates nothing.
  const replicas = given.unread.filter(({ name }) => name.endsWith('.replication.factor'));
  const hasPeers = ids[0]! > 1 || replicas.some(({ value }) => Number(value) > ids.length);
  if (hasPeers && given.names.includes('zookeeper.connect')) {
    const problem = 'ZooKeeper is not supported, so this node would not join the other brokers';
    throw given.error('zookeeper.connect', `${problem}: ${listVoters}, or remove it`);
  }
}

const normal = (host: string): string => host.toLowerCase().replace(/^localhost$/, loopback);

function isControllerOf({ broker, controller }: NodeListeners, { host, port }: Address): boolean {
  if (port !== controller.port && port !== controller.advertised.port) return false;
  const { bindHost = loopback } = controller;
  if (isWildcard(bindHost) && (!isBeyondLoopback(host) || host === hostname())) return true;
  const advertised = ({ advertised }: ListenerConfig): string => advertised.host;
  return [bindHost, ...[controller, ...broker].map(advertised)].map(normal).includes(normal(host));
}
