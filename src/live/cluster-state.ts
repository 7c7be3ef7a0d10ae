/**
 * The state of a live cluster, made of what its nodes show: nobody is asked, and nothing polls. Who
 * waits for a state is told in the event that brings it about.
 */
import type { BrokerEpoch, NodeId, Offset } from '../base/ids.ts';
import type { Observation } from '../kafka/observation.ts';
import { coordinatorOf } from '../kafka-suite/faults/targets/group-roles.ts';
import { ClusterView } from '../kafka-suite/model/cluster-view.ts';
import type { ClusterTopology } from '../kafka-suite/model/topology.ts';
import { addressText } from './addresses.ts';
import { GroupsView } from './groups-view.ts';
import {
  brokerIds,
  clientAddress,
  type Layout,
  listenersOf,
  machineOf,
  nodeIds,
  voterIds,
} from './layout.ts';
import type { LiveMachine } from './machines/machine.ts';
import type { ClusterState } from './state.ts';

export class StateOfCluster {
  readonly view = new ClusterView();
  readonly #groups = new GroupsView();
  readonly #layout: () => Layout;
  readonly #machines: ReadonlyMap<NodeId, LiveMachine>;
  /** The newest registration of each broker when its process began: it is that of a former life. */
  readonly #formerEpochs = new Map<NodeId, BrokerEpoch>();

  constructor(layout: () => Layout, machines: ReadonlyMap<NodeId, LiveMachine>) {
    this.#layout = layout;
    this.#machines = machines;
  }

  observe(observation: Observation): void {
    this.view.observe(observation);
    this.#groups.observe(observation);
  }

  /** A process begins on the machine of this node. */
  begins(node: NodeId): void {
    this.#formerEpochs.set(node, this.view.brokers.get(node)?.brokerEpoch ?? -1);
    this.view.applied.delete(node);
  }

  /** As fault targets are resolved by. */
  get topology(): ClusterTopology {
    const layout = this.#layout();
    const nodes = nodeIds(layout).map(machineOf);
    return {
      brokers: brokerIds(layout).map(machineOf),
      nodes,
      servers: nodes,
      voters: voterIds(layout).map(machineOf),
      clients: [],
      own: new Map(),
      transactional: [],
      racks: new Map(),
      groups: new Map(this.#groups.names.map((name) => [name, []])),
      machineOf,
    };
  }

  snapshot(): ClusterState {
    const { view } = this;
    const layout = this.#layout();
    const brokers = brokerIds(layout).map((id) => ({
      name: machineOf(id),
      id,
      address: addressText(clientAddress(layout, id)),
      listeners: Object.fromEntries(
        listenersOf(layout, id).broker.map(({ name, advertised }) => [
          name,
          addressText(advertised),
        ]),
      ),
      process: this.#machines.get(id)!.state,
      pid: this.#machines.get(id)!.pid,
      isServing: this.isServing(id),
    }));
    const isHealthy = this.isReady && view.brokenPartition() === null;
    return {
      clusterId: layout.clusterId,
      bootstrap: brokers.map(({ address }) => address).join(','),
      controller: nameOrNull(view.controller),
      isHealthy,
      brokers,
      partitions: [...view.partitions.values()].map(({ partition, leader, replicas, isr }) => ({
        name: partition,
        leader: nameOrNull(leader),
        replicas: replicas.map(machineOf),
        isr: isr.map(machineOf),
      })),
      groups: this.#groups.all().map((group) => ({
        ...group,
        coordinator: this.#coordinatorOf(group.name),
      })),
    };
  }

  /** Every broker is serving. A node that is only a controller has applied some metadata. */
  get isReady(): boolean {
    const layout = this.#layout();
    const brokers = brokerIds(layout);
    if (brokers.length > 0) return brokers.every((id) => this.isServing(id));
    const runs = (id: NodeId): boolean => this.#machines.get(id)!.state === 'running';
    return nodeIds(layout).every((id) => runs(id) && this.view.applied.has(id));
  }

  #coordinatorOf(group: string): string | null {
    const stage = { topology: this.topology, view: this.view, previousTarget: [], seen: [] };
    return coordinatorOf.resolve(group, stage)[0] ?? null;
  }

  /** It also knows all that is committed, so that clients hear the same from every broker. */
  isServing(id: NodeId): boolean {
    const broker = this.view.brokers.get(id);
    if (broker === undefined || broker.fenced) return false;
    return (
      this.#machines.get(id)!.state === 'running' &&
      broker.brokerEpoch > (this.#formerEpochs.get(id) ?? -1) &&
      (this.view.applied.get(id) ?? -1) >= this.#newestOffset()
    );
  }

  #newestOffset(): Offset {
    let newest = -1;
    for (const { offset } of this.view.brokers.values()) newest = Math.max(newest, offset);
    for (const { offset } of this.view.partitions.values()) newest = Math.max(newest, offset);
    return newest;
  }
}

const nameOrNull = (node: NodeId): string | null => (node < 0 ? null : machineOf(node));
