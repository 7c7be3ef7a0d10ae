/**
 * Tracks whether the cluster is healthy. Every machine must be running. Every broker must be
 * unfenced, and have registered since its process started. Every partition must have a leader, a
 * full ISR and no reassignment. The registration matters because a broker that has just restarted
 * may still be in an ISR from its previous incarnation.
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
  /** For each broker, its newest broker epoch, and which start of its process registered it. */
  readonly #registered = new Map<NodeId, { epoch: number; incarnation: number }>();

  /**
   * For each broker with corrupted data, how many more scans of its logs (scrubs) must find no
   * damage before it counts as a good replica again.
   */
  readonly #damaged = new Map<NodeId, number>();
  readonly #healsDamage: boolean;
  readonly #membership: Membership;

  /** `healsDamage`: whether brokers scrub their logs often enough to find damage within a trial. */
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
   * Records that a disk fault has corrupted a broker's data. The broker is not a good replica until
   * a full scan of its logs (scrub) finds no damage. It takes two clean scrubs, because the first
   * may already be under way.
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

  /** Why the cluster is not healthy, or null if it is healthy. */
  obstacle(): string | null {
    for (const node of this.#nodes) {
      const absent = this.#membership.has(node.nodeId) ? this.#absence(node) : null;
      if (absent !== null) return absent;
    }
    return this.#view.brokenPartition();
  }

  /**
   * Whether the machine is in use. False only for a spare broker not yet added, or a removed one.
   */
  isInUse(machine: string): boolean {
    const node = this.#nodes.find((one) => one.machine === machine);
    return node === undefined || this.#membership.has(node.nodeId);
  }

  /** Whether the broker is running, registered, unfenced and undamaged. */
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
