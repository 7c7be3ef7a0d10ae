/** The machines of a trial and the configuration of each node, as a scenario wants them. */

import { type NodeId, noNode, type Uuid } from '../../base/ids.ts';
import type { Address } from '../../host/network.ts';
import { moreLogDirectories, type NodeConfig } from '../../kafka/config.ts';
import { administratorName } from '../activities/registry.ts';
import type { ClusterTopology } from '../model/topology.ts';
import { type GroupMember, membersOf } from './group.ts';
import type { ClusterScenario } from './scenario.ts';
import { nodeSettings } from './settings.ts';
import { type ShareMember, shareMembersOf } from './share-group.ts';
import { producerWorkload } from './workload.ts';

const brokerPort = 9092;
const controllerPort = 9093;
const clusterId: Uuid = 'b3JkZWFsLXRyaWFsLTAwMQ';
/** Ids of controllers that are no brokers, as Kafka's documentation numbers them. */
const firstControllerId = 3000;
const mostCombinedVoters = 3;

export interface ClusterPlan {
  readonly nodes: readonly { readonly machine: string; readonly config: NodeConfig }[];
  readonly voters: readonly NodeId[];
  /** The brokers among `nodes` that are off at the start. */
  readonly spares: readonly NodeId[];
  nodeOf(machine: string): NodeId;
  readonly topology: ClusterTopology;
  /** Where clients find brokers. */
  readonly bootstrap: readonly Address[];
}

/** The part of a topology that is not the cluster's. */
export type OtherMachines = Pick<
  ClusterTopology,
  'own' | 'real' | 'loadTopics' | 'databases' | 'dependencies' | 'warmRestartable'
>;

export function planCluster(
  scenario: ClusterScenario,
  others: OtherMachines = { own: new Map() },
): ClusterPlan {
  const { brokers: brokerCount, controllers, logDirectories, racks, settings } = scenario.cluster;
  const combined = controllers === 'combined';
  const brokers = numbered('b', brokerCount + (scenario.cluster.spareBrokers ?? 0));
  const initial = brokers.slice(0, brokerCount);
  const dedicated = combined ? 0 : controllers;
  const separate = numbered('k', dedicated + (scenario.cluster.spareControllers ?? 0));
  const separateIds = separate.map((_, i) => firstControllerId + i + 1);
  const controllerIds = combined
    ? initial.slice(0, mostCombinedVoters).map((_, i) => i + 1)
    : separateIds.slice(0, dedicated);
  const machineOf = (node: NodeId): string =>
    node > firstControllerId ? separate[node - firstControllerId - 1]! : brokers[node - 1]!;

  const voters = controllerIds.map((nodeId) => ({
    nodeId,
    host: machineOf(nodeId),
    port: controllerPort,
  }));
  const configOf = (nodeId: NodeId): NodeConfig => ({
    nodeId,
    roles: {
      broker: nodeId < firstControllerId,
      controller: nodeId > firstControllerId || controllerIds.includes(nodeId),
    },
    clusterId,
    rack:
      nodeId < firstControllerId && racks.length > 0 ? racks[(nodeId - 1) % racks.length]! : null,
    advertisedHost: machineOf(nodeId),
    brokerPort,
    controllerPort,
    voters,
    dataDirectory: '',
    moreLogDirectories: moreLogDirectories(logDirectories),
    settings: nodeSettings(settings),
  });
  const members = membersOf(scenario.workload);
  const everyMember = [...members, ...shareMembersOf(scenario.workload)];
  const ids = [...new Set([...brokers.map((_, i) => i + 1), ...separateIds])];
  return {
    nodes: ids.map((nodeId) => ({ machine: machineOf(nodeId), config: configOf(nodeId) })),
    voters: controllerIds,
    spares: brokers.map((_, i) => i + 1).slice(brokerCount),
    nodeOf: (machine) => ids.find((id) => machineOf(id) === machine) ?? noNode,
    topology: {
      brokers,
      servers: brokers,
      nodes: [...brokers, ...separate],
      voters: controllerIds.map(machineOf),
      ...(separate.length > dedicated && { spareControllers: separate.slice(dedicated) }),
      racks: racksOf(brokers, racks),
      groups: machinesOfGroups(everyMember),
      ...others,
      transactional: transactionalOf(scenario.workload, members),
      clients: [
        ...numbered('p', scenario.workload.producers),
        ...numbered('c', scenario.workload.consumers),
        ...everyMember.map(({ machine }) => machine),
        ...[...others.own.values()].flat(),
        ...(hasActivities(scenario) ? [administratorName] : []),
      ],
      machineOf,
    },
    bootstrap: initial.map((host) => ({ host, port: brokerPort })),
  };
}

function transactionalOf(
  workload: ClusterScenario['workload'],
  members: readonly GroupMember[],
): string[] {
  return [
    ...numbered('p', workload.producers).filter(
      (_, i) => producerWorkload(workload, i + 1).transactions,
    ),
    ...members.flatMap(({ group, machine }) => (group.commits === 'with-results' ? [machine] : [])),
  ];
}

const hasActivities = ({ activities }: ClusterScenario): boolean => activities.script.length > 0;

/** Racks are dealt to brokers in turn. */
function racksOf(
  brokers: readonly string[],
  racks: readonly string[],
): ReadonlyMap<string, readonly string[]> {
  const dealt = (rack: number): string[] => brokers.filter((_, i) => i % racks.length === rack);
  return new Map(racks.map((name, rack) => [name, dealt(rack)]));
}

function machinesOfGroups(
  members: readonly (GroupMember | ShareMember)[],
): ReadonlyMap<string, readonly string[]> {
  const machines = new Map<string, string[]>();
  for (const { group, machine } of members) {
    machines.set(group.name, [...(machines.get(group.name) ?? []), machine]);
  }
  return machines;
}

/** `b1`, `b2`, … */
function numbered(prefix: string, count: number): string[] {
  return Array.from({ length: count }, (_, i) => `${prefix}${i + 1}`);
}
