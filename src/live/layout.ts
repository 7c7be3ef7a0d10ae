/** A cluster on this computer: its nodes, their ports and what each of them is started with. */

import type { NodeId, Uuid } from '../base/ids.ts';
import type { Address } from '../host/network.ts';
import {
  defaultNodeSettings,
  moreLogDirectories,
  type NodeConfig,
  type NodeSettings,
  type Voter,
} from '../kafka/config.ts';
import type { ListenerConfig, NodeListeners } from '../kafka/listeners.ts';
import { likeOffsetsTopic } from '../kafka/share/settings.ts';
import { loopback, reachable } from './addresses.ts';
import { nodeSecurity } from './security/node-security.ts';
import type { SecuritySettings } from './security/settings.ts';

export interface LocalNode {
  readonly id: NodeId;
  /** Determines its ports. The nodes that the cluster began with have the slots from 0. */
  readonly slot: number;
  /** It is no longer a broker. If it is a voter, it still runs as a controller. */
  readonly isRemoved?: boolean | undefined;
}

export interface Layout {
  readonly clusterId: Uuid;
  /** How many nodes the cluster began with. The first three of them are the voters. */
  readonly brokers: number;
  /** Without `listeners`: of the first broker. The others follow it, then the controllers. */
  readonly port: number;
  /** By default the ids from 1 to `brokers`. */
  readonly nodes?: readonly LocalNode[] | undefined;
  /** Of each node; 1 by default. */
  readonly logDirectories?: number;
  readonly settings?: Partial<NodeSettings>;
  /** It holds private keys and verifiers. Never print, log or store it. */
  readonly security?: SecuritySettings;
  /** Of the node in slot 0. */
  readonly listeners?: NodeListeners;
  readonly rack?: string | null;
  /** Set if the only node here belongs to a cluster whose other nodes run elsewhere. */
  readonly member?: { readonly roles: NodeConfig['roles']; readonly voters: readonly Voter[] };
}

type Nodes = Pick<Layout, 'brokers' | 'nodes' | 'member'>;
type Ports = Nodes & Pick<Layout, 'port' | 'listeners'>;

const mostVoters = 3;

/** Including the removed ones, whose ids and slots are not used again. */
export const localNodes = ({ brokers, nodes }: Nodes): readonly LocalNode[] =>
  nodes ?? Array.from({ length: brokers }, (_, slot) => ({ id: slot + 1, slot }));

const nodeOf = (layout: Nodes, id: NodeId): LocalNode =>
  localNodes(layout).find((node) => node.id === id)!;

export function rolesOf(layout: Nodes, id: NodeId): NodeConfig['roles'] {
  const { slot, isRemoved = false } = nodeOf(layout, id);
  const controller = slot < Math.min(layout.brokers, mostVoters);
  return layout.member?.roles ?? { broker: !isRemoved, controller };
}

const idsWith = (layout: Nodes, ...roles: readonly ('broker' | 'controller')[]): NodeId[] =>
  localNodes(layout)
    .map(({ id }) => id)
    .filter((id) => roles.some((role) => rolesOf(layout, id)[role]));

/** The nodes that run here. */
export const nodeIds = (layout: Nodes): NodeId[] => idsWith(layout, 'broker', 'controller');
export const brokerIds = (layout: Nodes): NodeId[] => idsWith(layout, 'broker');
export const voterIds = (layout: Nodes): NodeId[] => idsWith(layout, 'controller');

export const foundingIds = (layout: Nodes): NodeId[] =>
  localNodes(layout)
    .slice(0, layout.brokers)
    .map(({ id }) => id);

/** Nodes are called as in a trial: `b1`, `b2`, … */
export const machineOf = (node: NodeId): string => `b${node}`;

const plain = (name: string, port: number): ListenerConfig => ({
  name,
  protocol: 'PLAINTEXT',
  port,
  advertised: { host: loopback, port },
});

/** Those of the first node, with the port offset of this node's slot. */
export function listenersOf(layout: Ports, id: NodeId): NodeListeners {
  const { broker, controller } = layout.listeners ?? {
    broker: [plain('PLAINTEXT', layout.port)],
    controller: plain('CONTROLLER', layout.port + layout.brokers),
  };
  const ports = [...broker, controller].map(({ port }) => port);
  const offset = portOffset(ports, nodeOf(layout, id).slot);
  const shifted = ({ port, advertised, ...rest }: ListenerConfig): ListenerConfig => ({
    ...rest,
    port: port + offset,
    advertised: { host: advertised.host, port: advertised.port + offset },
  });
  return { broker: broker.map(shifted), controller: shifted(controller) };
}

/** Each slot has the smallest offset at which none of its ports belongs to an earlier slot. */
function portOffset(ports: readonly number[], slot: number): number {
  const taken = new Set<number>();
  for (let offset = 0, filled = 0; ; offset++) {
    if (ports.some((port) => taken.has(port + offset))) continue;
    if (filled++ === slot) return offset;
    for (const port of ports) taken.add(port + offset);
  }
}

/** The listeners that the roles of a node open. */
export function openListeners(layout: Ports, id: NodeId): ListenerConfig[] {
  const { broker, controller } = listenersOf(layout, id);
  const roles = rolesOf(layout, id);
  return [...(roles.broker ? broker : []), ...(roles.controller ? [controller] : [])];
}

/** Where this computer reaches a listener, whatever it advertises. */
export const localAddress = ({ bindHost = loopback, port }: ListenerConfig): Address => ({
  host: reachable(bindHost),
  port,
});

/** What to give to clients: a listener other than the inter-broker one, if there is one. */
export function clientAddress(layout: Ports, id: NodeId): Address {
  const { broker, controller } = listenersOf(layout, id);
  return (rolesOf(layout, id).broker ? (broker[1] ?? broker[0]!) : controller).advertised;
}

export function nodeConfig(layout: Layout, id: NodeId): NodeConfig {
  const { clusterId, brokers, logDirectories = 1, member, rack = null, settings } = layout;
  const listeners = listenersOf(layout, id);
  const interBroker = listeners.broker[0]!;
  const voter = (nodeId: NodeId): Voter => ({
    nodeId,
    ...localAddress(listenersOf(layout, nodeId).controller),
  });
  // As many as there can be, or no group or transaction could work in a small cluster.
  const replicas = (setting: Replicas): number =>
    Math.min(defaultNodeSettings[setting], member === undefined ? brokers : mostVoters);
  return {
    nodeId: id,
    roles: rolesOf(layout, id),
    clusterId,
    rack,
    advertisedHost: interBroker.advertised.host,
    brokerPort: interBroker.port,
    controllerPort: listeners.controller.port,
    listeners,
    ...(layout.security && { security: nodeSecurity(layout.security) }),
    voters: member?.voters ?? voterIds(layout).map(voter),
    dataDirectory: '',
    moreLogDirectories: moreLogDirectories(logDirectories),
    settings: {
      ...defaultNodeSettings,
      offsetsTopicReplicationFactor: replicas('offsetsTopicReplicationFactor'),
      transactionStateLogReplicationFactor: replicas('transactionStateLogReplicationFactor'),
      transactionStateLogMinIsr: replicas('transactionStateLogMinIsr'),
      ...likeOffsetsTopic(
        settings?.offsetsTopicNumPartitions ?? defaultNodeSettings.offsetsTopicNumPartitions,
        settings?.shareCoordinatorStateTopicReplicationFactor ??
          settings?.offsetsTopicReplicationFactor ??
          replicas('offsetsTopicReplicationFactor'),
      ),
      ...settings,
    },
  };
}

type Replicas =
  | 'offsetsTopicReplicationFactor'
  | 'transactionStateLogReplicationFactor'
  | 'transactionStateLogMinIsr';
