/**
 * Whether the cluster is whole: every machine runs, every broker has registered since its process
 * began and is unfenced, every partition is led, has all its replicas in the ISR and none on their
 * way in or out. That a broker
 * has registered matters: one that has just come back may still be in an ISR by virtue of what it
 * was before.
 */
import type { NodeId } from '../../base/ids.ts';
import type { Supervisor } from '../../harness/faults/controls/supervisor.ts';
import type { Observation } from '../../kafka/observation.ts';
import type { World } from '../../sim/world.ts';
import type { ClusterView } from './cluster-view.ts';
import { Membership } from './membership.ts';

export interface WatchedNode {
  readonly machine: string;
  readonly nodeId: NodeId;
  readonly isBroker: boolean;
}

export class ClusterHealth {
  readonly #world: World;
  readonly #view: ClusterView;
  readonly #supervisor: Supervisor;
  readonly #nodes: readonly WatchedNode[];
  /** Which incarnation of its machine registered under each broker's newest epoch. */
  readonly #registered = new Map<NodeId, { epoch: number; incarnation: number }>();

  /** How often a broker has yet to find nothing before its records count as good. */
  readonly #damaged = new Map<NodeId, number>();
  readonly #healsDamage: boolean;
  readonly #membership: Membership;

  /** `healsDamage`: brokers read their records again soon enough for a trial. */
  constructor(
    world: World,
    view: ClusterView,
    supervisor: Supervisor,
    nodes: readonly WatchedNode[],
    healsDamage: boolean,
    membership: Membership = new Membership(),
  ) {
    this.#membership = membership;
    this.#healsDamage = healsDamage;
    this.#world = world;
    this.#view = view;
    this.#supervisor = supervisor;
    this.#nodes = nodes;
  }

  /**
   * A disk has damaged what a broker holds: it is no good copy before the broker has looked at all
   * of it again, and found nothing. Once is not enough, for it may be doing so just now.
   */
  damaged(machine: string): void {
    const node = this.#nodes.find((one) => one.machine === machine);
    if (node !== undefined && this.#healsDamage) this.#damaged.set(node.nodeId, 2);
  }

  /** Whether a broker may have damage that it has not repaired. */
  isDamaged(broker: NodeId): boolean {
    return this.#damaged.has(broker);
  }

  observe(observation: Observation): void {
    if (observation.kind === 'records-verified') {
      const left = (this.#damaged.get(observation.node) ?? 1) - 1;
      if (left === 0) this.#damaged.delete(observation.node);
      else this.#damaged.set(observation.node, left);
    }
    if (observation.kind !== 'broker-committed') return;
    const { broker, brokerEpoch: epoch } = observation;
    if ((this.#registered.get(broker)?.epoch ?? -1) >= epoch) return;
    const node = this.#nodes.find(({ nodeId }) => nodeId === broker);
    if (node === undefined) return;
    const { incarnation } = this.#world.machine(node.machine);
    this.#registered.set(broker, { epoch, incarnation });
  }

  /** What keeps it from being whole, in words; null when it is. */
  obstacle(): string | null {
    for (const node of this.#nodes) {
      const absent = this.#membership.has(node.nodeId) ? this.#absence(node) : null;
      if (absent !== null) return absent;
    }
    return this.#view.brokenPartition();
  }

  /** False for a spare broker that has not been added, and for a removed one. */
  isInUse(machine: string): boolean {
    const node = this.#nodes.find((one) => one.machine === machine);
    return node === undefined || this.#membership.has(node.nodeId);
  }

  /** A broker whose process runs, has registered and is unfenced. */
  isPresent(broker: NodeId): boolean {
    const node = this.#nodes.find(({ nodeId }) => nodeId === broker);
    return node !== undefined && this.#absence(node) === null;
  }

  #absence({ machine: name, nodeId, isBroker }: WatchedNode): string | null {
    const machine = this.#world.machine(name);
    if (machine.state !== 'running') return `${name} is down`;
    if (machine.isStopping) return `${name} shuts down`;
    if (this.#supervisor.awaitsRestart(machine)) return `${name} runs without one of its disks`;
    if (!isBroker) return null;
    if (this.#damaged.has(nodeId)) return `${name} has not found yet what its disk has damaged`;
    if (this.#registered.get(nodeId)?.incarnation !== machine.incarnation)
      return `${name} has not registered since it began`;
    return this.#view.brokers.get(nodeId)?.fenced === false ? null : `${name} is fenced`;
  }
}
