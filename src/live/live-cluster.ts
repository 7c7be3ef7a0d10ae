/**
 * A cluster on this computer that faults can affect: machines, the keeper that restarts them, the
 * state they show, and who waits for it. The same wherever its nodes run, each in a process of its
 * own or all in this one.
 */

import type { NodeId } from '../base/ids.ts';
import type { ActiveFault } from '../harness/faults/kind.ts';
import type { KafkaClient } from '../kafka/client/client.ts';
import type { Observation } from '../kafka/observation.ts';
import {
  coordinatorPartition,
  transactionPartition,
} from '../kafka-suite/faults/targets/group-roles.ts';
import { realHost } from '../real/host.ts';
import { storeNodes } from './cluster-file.ts';
import { StateOfCluster } from './cluster-state.ts';
import { type Condition, missing } from './condition.ts';
import type { FaultContext } from './faults/context.ts';
import { Injections } from './injections.ts';
import { Keeper } from './keeper.ts';
import { brokerIds, type Layout, type LocalNode, machineOf, nodeIds } from './layout.ts';
import type { LiveMachine, MachineEvents } from './machines/machine.ts';
import { type Members, Membership } from './membership.ts';
import type { Scrape } from './metrics/families.ts';
import type { NodeSample } from './metrics/node-meter.ts';
import { type Counts, controlClientId, type Order } from './node/orders.ts';
import { ownClient } from './own-client.ts';
import type { ClusterState } from './state.ts';

export interface NewTopic {
  readonly name: string;
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly configs: Readonly<Record<string, string>>;
}

interface Waiter {
  /** What keeps it waiting; null if nothing does. */
  readonly missing: (state: ClusterState) => string | null;
  readonly resolve: (state: ClusterState) => void;
}

type MakeMachine = (id: NodeId, events: MachineEvents) => LiveMachine;

/** What was waited for did not come in time. */
export class NotInTime extends Error {
  override readonly name = 'NotInTime';
}

const idOf = (machine: string): NodeId => Number(machine.slice(1));

export class LiveCluster {
  readonly injections: Injections;
  readonly membership: Membership;
  readonly #machines = new Map<NodeId, LiveMachine>();
  readonly #keeper: Keeper;
  readonly #state: StateOfCluster;
  readonly #effects = new Map<number, Counts>();
  readonly #waiters = new Set<Waiter>();
  readonly #directory: string;
  readonly #makeMachine: MakeMachine;
  #ownClient: KafkaClient | null = null;
  #layout: Layout;
  #lastOrder = 0;
  #isLooking = false;
  #onAllEnded: (() => void) | null = null;

  constructor(layout: Layout, directory: string, machine: MakeMachine) {
    this.#directory = directory;
    this.#makeMachine = machine;
    this.#layout = layout;
    this.#state = new StateOfCluster(() => this.#layout, this.#machines);
    this.#keeper = new Keeper((started) => this.#state.begins(idOf(started.name)));
    for (const id of nodeIds(layout)) this.#machines.set(id, machine(id, this.#events(id)));
    this.injections = new Injections(this.#faultContext(), this.#state);
    this.membership = new Membership(this.#members());
  }

  get isReady(): boolean {
    return this.#state.isReady;
  }

  get layout(): Layout {
    return this.#layout;
  }

  start(): void {
    for (const machine of this.#machines.values()) this.#keeper.start(machine);
  }

  /** Resolves when every node has shut down; a second call ends them at once. */
  async stop(): Promise<void> {
    const isSecond = this.#onAllEnded !== null;
    this.#keeper.end();
    this.injections.endAll();
    const ended = new Promise<void>((resolve) => {
      const first = this.#onAllEnded;
      this.#onAllEnded = () => {
        first?.();
        resolve();
      };
    });
    for (const machine of this.#machines.values()) isSecond ? machine.crash() : machine.stop();
    this.#tellEnd();
    await ended;
  }

  /** Ends every node at once. */
  kill(): void {
    this.#keeper.end();
    for (const machine of this.#machines.values()) machine.crash();
  }

  state(): ClusterState {
    return this.#state.snapshot();
  }

  /** Rejects with NotInTime. */
  waitFor(condition: Condition, timeoutMs: number): Promise<ClusterState> {
    return this.#until((state) => missing(condition, state), timeoutMs);
  }

  async scrape(): Promise<Scrape> {
    const samples = new Map<NodeId, NodeSample>();
    const asked = [...this.#machines].map(
      async ([id, machine]) => [id, await machine.sample()] as const,
    );
    for (const [id, sample] of await Promise.all(asked))
      if (sample !== null) samples.set(id, sample);
    return { state: this.state(), partitions: [...this.#state.view.partitions.values()], samples };
  }

  #until(missing: Waiter['missing'], timeoutMs: number): Promise<ClusterState> {
    return new Promise((resolve, reject) => {
      const waiter: Waiter = {
        missing,
        resolve(state) {
          clearTimeout(timer);
          resolve(state);
        },
      };
      const timer = setTimeout(() => {
        this.#waiters.delete(waiter);
        const why = missing(this.state());
        reject(
          new NotInTime(
            `timed out after ${timeoutMs} ms: ${why ?? 'the condition was met too late'}`,
          ),
        );
      }, timeoutMs);
      this.#waiters.add(waiter);
      this.#look();
    });
  }

  async createTopics(topics: readonly NewTopic[]): Promise<void> {
    if (topics.length > 0) await this.#client().admin().createTopics(topics);
  }

  #client(): KafkaClient {
    const layout = this.#layout;
    this.#ownClient ??= ownClient(
      layout,
      realHost({ machine: 'control', directory: this.#directory }),
      controlClientId,
      brokerIds(layout),
    );
    return this.#ownClient;
  }

  #members(): Members {
    return {
      view: this.#state.view,
      layout: () => this.#layout,
      admin: () => this.#client().admin(),
      setNodes: (nodes) => this.#setNodes(nodes),
      shutDown: (id) => {
        const machine = this.#machines.get(id)!;
        this.#keeper.hold(machine);
        if (machine.state !== 'dead') machine.stop();
        return () => this.#keeper.release(machine);
      },
      isServing: (id) => this.#state.isServing(id),
      isDown: (id) => this.#machines.get(id)!.state === 'dead',
      until: (missing, timeoutMs) => this.#until(missing, timeoutMs),
    };
  }

  #setNodes(nodes: readonly LocalNode[]): void {
    storeNodes(this.#directory, nodes);
    this.#layout = { ...this.#layout, nodes };
    // Its bootstrap brokers may be gone.
    this.#ownClient?.close();
    this.#ownClient = null;
    const ids = nodeIds(this.#layout);
    for (const [id, machine] of this.#machines) if (!ids.includes(id)) this.#keeper.retire(machine);
    for (const id of ids.filter((each) => !this.#machines.has(each))) {
      const machine = this.#makeMachine(id, this.#events(id));
      this.#machines.set(id, machine);
      this.#keeper.start(machine);
    }
  }

  #events(id: NodeId): MachineEvents {
    return {
      observe: (observation) => this.#observe(observation),
      effect: (order, counts) => this.#effects.set(order, counts),
      ended: (wasAsked) => {
        this.#keeper.ended(this.#machines.get(id)!, wasAsked);
        this.#tellEnd();
        this.#look();
      },
    };
  }

  #observe(observation: Observation): void {
    this.#state.observe(observation);
    this.injections.observe(observation);
    this.#look();
  }

  /** Once for all that is shown within a turn. */
  #look(): void {
    if (this.#waiters.size === 0 || this.#isLooking) return;
    this.#isLooking = true;
    setImmediate(() => {
      this.#isLooking = false;
      const state = this.state();
      for (const waiter of this.#waiters) {
        if (waiter.missing(state) !== null) continue;
        this.#waiters.delete(waiter);
        waiter.resolve(state);
      }
    });
  }

  #tellEnd(): void {
    if ([...this.#machines.values()].every(({ state }) => state === 'dead')) this.#onAllEnded?.();
  }

  #faultContext(): FaultContext {
    const names = (): string[] => nodeIds(this.#layout).map(machineOf);
    return {
      keeper: this.#keeper,
      get names() {
        return names();
      },
      machine: (name) => this.#machines.get(idOf(name))!,
      idOf,
      order: (machine, order) => this.#order(machine, order),
      moveLeader: (partition) => this.#moveLeader(partition),
      partitionOfGroup: (group) => coordinatorPartition(group, this.#state.view),
      partitionOfTransactions: (id) => transactionPartition(id, this.#state.view),
    };
  }

  #order(name: string, order: Order): ActiveFault {
    const id = ++this.#lastOrder;
    const machine = this.#machines.get(idOf(name))!;
    machine.begin(id, order);
    return {
      end: () => {
        machine.end(id);
        this.#effects.delete(id);
      },
      effect: () => this.#effects.get(id) ?? {},
    };
  }

  /** Whoever leads goes to the end of the replicas, and the first in sync is elected. */
  async #moveLeader(name: string): Promise<void> {
    const state = this.#state.view.partitions.get(name);
    if (state === undefined) throw new RangeError(`there is no partition ${name}`);
    const { leader, isr, replicas } = state;
    const next = replicas.find((node) => node !== leader && isr.includes(node));
    if (next === undefined) throw new RangeError(`no other replica of ${name} is in sync`);
    const [, topic, index] = /^(.+)-(\d+)$/.exec(name)!;
    const partition = Number(index);
    const order = [next, ...replicas.filter((node) => node !== next)];
    const admin = this.#client().admin();
    await admin.alterReassignments(topic!, [{ partition, replicas: order }]);
    await admin.electPreferredLeaders(topic!, [partition]);
    await this.waitFor({ leader: { of: name, is: machineOf(next) } }, 10_000);
  }
}
