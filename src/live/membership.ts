/**
 * Brokers join and leave a live cluster, one change at a time. The steps are an operator's: start
 * the broker and reassign, or reassign, stop the broker and unregister it. Each step leaves a
 * cluster that can be restarted, and a removal that timed out can be requested again.
 */
import type { NodeId } from '../base/ids.ts';
import type { Admin } from '../kafka/client/admin/admin.ts';
import { planDrain, planJoin, type ReplicaPlacement } from '../kafka/client/admin/replica-plans.ts';
import type { ClusterView } from '../kafka-suite/model/cluster-view.ts';
import { mostSlot } from './cluster-file.ts';
import {
  brokerIds,
  type Layout,
  type LocalNode,
  localNodes,
  machineOf,
  nodeConfig,
  openListeners,
} from './layout.ts';
import { bindProblem } from './ports.ts';
import { mostNodeId } from './settings/identity-settings.ts';

/** A live cluster, as a change of its brokers acts on it. */
export interface Members {
  readonly view: ClusterView;
  layout(): Layout;
  admin(): Admin;
  /** Stores the nodes, and starts the machine of a new one. */
  setNodes(nodes: readonly LocalNode[]): void;
  /** Shuts the node down and keeps it down until the returned function is called. */
  shutDown(id: NodeId): () => void;
  isServing(id: NodeId): boolean;
  isDown(id: NodeId): boolean;
  /** Resolves when `missing` returns null. Rejects with NotInTime and its last text. */
  until(missing: () => string | null, timeoutMs: number): Promise<unknown>;
}

const mostBrokers = 32;

export class Membership {
  readonly #cluster: Members;
  /** Of the change in progress, on the clock of `performance.now()`. */
  #deadlineMs: number | null = null;

  constructor(cluster: Members) {
    this.#cluster = cluster;
  }

  /** Resolves when the broker is serving and, with `rebalance`, has its share of the replicas. */
  add(wanted: NodeId | undefined, rebalance: boolean, timeoutMs: number): Promise<void> {
    return this.#change(timeoutMs, async () => {
      const cluster = this.#cluster;
      const nodes = localNodes(cluster.layout());
      const used = [...nodes.map((node) => node.id), ...cluster.view.brokers.keys()];
      const id = wanted ?? Math.max(...used) + 1;
      if (used.includes(id) || id > mostNodeId) {
        throw new RangeError(`id: ${id} is not available: choose an id that no node has had`);
      }
      if (brokerIds(cluster.layout()).length >= mostBrokers) {
        throw new RangeError(`a live cluster has at most ${mostBrokers} brokers`);
      }
      cluster.setNodes([...nodes, await withFreePorts(cluster.layout(), id)]);
      await this.#until(() => (cluster.isServing(id) ? null : `${machineOf(id)} is not serving`));
      if (rebalance) await this.#move((all, brokers) => planJoin(all, brokers, id));
    });
  }

  /** Resolves when the broker has no replica and no registration. A voter stays a controller. */
  remove(id: NodeId, timeoutMs: number): Promise<void> {
    return this.#change(timeoutMs, async () => {
      const cluster = this.#cluster;
      const node = localNodes(cluster.layout()).find((each) => each.id === id);
      if (node === undefined) throw new RangeError(`there is no broker ${machineOf(id)}`);
      if (!node.isRemoved) {
        this.#checkRemaining(id);
        while (!(await this.#retire(id)));
      }
      await cluster.admin().unregisterBroker(id, { timeoutMs: this.#leftMs });
      // A topic that was created while the broker was still registered may have a replica on it.
      await this.#drain(id);
    });
  }

  async #change(timeoutMs: number, steps: () => Promise<void>): Promise<void> {
    if (this.#cluster.layout().member !== undefined) {
      throw new RangeError(
        'the other nodes of this cluster run elsewhere: start or stop one there',
      );
    }
    if (this.#deadlineMs !== null) {
      throw new RangeError('another broker is being added or removed: wait until that has ended');
    }
    this.#deadlineMs = performance.now() + timeoutMs;
    try {
      await steps();
    } finally {
      this.#deadlineMs = null;
    }
  }

  /** A removal lowers no replication factor, and leaves room for the internal topics. */
  #checkRemaining(id: NodeId): void {
    const layout = this.#cluster.layout();
    const { settings } = nodeConfig(layout, id);
    let needed = Math.max(
      settings.defaultReplicationFactor,
      settings.offsetsTopicReplicationFactor,
      settings.transactionStateLogReplicationFactor,
    );
    for (const { replicas, removing } of this.#cluster.view.partitions.values()) {
      needed = Math.max(needed, replicas.length - removing.length);
    }
    const left = brokerIds(layout).length - 1;
    if (left >= needed) return;
    throw new RangeError(
      `a replication factor of ${needed} needs as many brokers, and ${left} would remain ` +
        `without ${machineOf(id)}: add a broker first`,
    );
  }

  /** False if the broker got a new replica while it stopped. It then runs again. */
  async #retire(id: NodeId): Promise<boolean> {
    const cluster = this.#cluster;
    await this.#drain(id);
    const release = cluster.shutDown(id);
    try {
      await this.#until(() => (cluster.isDown(id) ? null : `${machineOf(id)} is still running`));
      if (this.#placements().some(({ replicas }) => replicas.includes(id))) return false;
      const retired = (node: LocalNode) => (node.id === id ? { ...node, isRemoved: true } : node);
      cluster.setNodes(localNodes(cluster.layout()).map(retired));
      return true;
    } finally {
      release();
    }
  }

  #drain(id: NodeId): Promise<void> {
    return this.#move((all, brokers) => planDrain(all, brokers, id));
  }

  async #move(
    plan: (all: ReplicaPlacement[], brokers: Parameters<typeof planJoin>[1]) => ReplicaPlacement[],
  ): Promise<void> {
    const { view, layout, admin } = this.#cluster;
    await this.#until(() => {
      const all = [...view.partitions.values()];
      const moving = all.find(({ adding, removing }) => adding.length + removing.length > 0);
      return moving === undefined ? null : `${moving.partition} is being reassigned`;
    });
    const brokers = brokerIds(layout()).map((nodeId) => ({ nodeId, rack: null }));
    const moves = plan(this.#placements(), brokers);
    const topics = [...new Set(moves.map(({ topic }) => topic))];
    const movesOf = (name: string) => moves.filter(({ topic }) => topic === name);
    const stateOf = ({ topic, partition }: ReplicaPlacement) =>
      view.partitions.get(`${topic}-${partition}`);
    const waitFor = (what: string, isDone: (move: ReplicaPlacement) => boolean) =>
      this.#until(() => {
        const open = moves.find((move) => stateOf(move) !== undefined && !isDone(move));
        return open === undefined ? null : `${open.topic}-${open.partition} ${what}`;
      });
    for (const topic of topics) {
      await admin().alterReassignments(topic, movesOf(topic), { timeoutMs: this.#leftMs });
    }
    await waitFor(
      'is being reassigned',
      (move) => `${stateOf(move)!.replicas}` === `${move.replicas}`,
    );
    const canLead = (move: ReplicaPlacement) => stateOf(move)?.isr.includes(move.replicas[0]!);
    for (const topic of topics) {
      const partitions = movesOf(topic)
        .filter(canLead)
        .map(({ partition }) => partition);
      if (partitions.length === 0) continue;
      await admin().electPreferredLeaders(topic, partitions, { timeoutMs: this.#leftMs });
    }
    await waitFor(
      'is not led by its preferred replica',
      (move) => !canLead(move) || stateOf(move)!.leader === move.replicas[0],
    );
  }

  #placements(): ReplicaPlacement[] {
    return [...this.#cluster.view.partitions].map(([name, { replicas }]) => {
      const dash = name.lastIndexOf('-');
      return { topic: name.slice(0, dash), partition: Number(name.slice(dash + 1)), replicas };
    });
  }

  get #leftMs(): number {
    return Math.max(1, Math.ceil(this.#deadlineMs! - performance.now()));
  }

  #until(missing: () => string | null): Promise<unknown> {
    return this.#cluster.until(missing, this.#leftMs);
  }
}

/** The node in the first unused slot whose ports are free. */
async function withFreePorts(layout: Layout, id: NodeId): Promise<LocalNode> {
  const nodes = localNodes(layout);
  for (let slot = nodes.at(-1)!.slot + 1; slot <= mostSlot; slot++) {
    const listeners = openListeners({ ...layout, nodes: [...nodes, { id, slot }] }, id);
    if (listeners.some(({ port, advertised }) => Math.max(port, advertised.port) > 65_535)) break;
    if ((await bindProblem(listeners)) === null) return { id, slot };
  }
  throw new RangeError('no port is free for another broker: start the cluster on lower ports');
}
