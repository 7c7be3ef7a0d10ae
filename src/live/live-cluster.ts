/**
 * A cluster on this computer that faults can strike: machines, the keeper that restarts them, the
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
import { StateOfCluster } from './cluster-state.ts';
import { type Condition, missing } from './condition.ts';
import type { FaultContext } from './faults/arena.ts';
import { Keeper } from './keeper.ts';
import { brokerIds, type Layout, machineOf, nodeIds } from './layout.ts';
import type { LiveMachine, MachineEvents } from './machines/machine.ts';
import { type Counts, controlClientId, type Order } from './node/orders.ts';
import { ownClient } from './own-client.ts';
import type { ClusterState } from './state.ts';
import { Strikes } from './strikes.ts';

export interface NewTopic {
  readonly name: string;
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly configs: Readonly<Record<string, string>>;
}

interface Waiter {
  readonly condition: Condition;
  readonly resolve: (state: ClusterState) => void;
}

/** What was waited for did not come in time. */
export class NotInTime extends Error {
  override readonly name = 'NotInTime';
}

const idOf = (machine: string): NodeId => Number(machine.slice(1));

export class LiveCluster {
  readonly strikes: Strikes;
  readonly #machines = new Map<NodeId, LiveMachine>();
  readonly #keeper: Keeper;
  readonly #state: StateOfCluster;
  readonly #effects = new Map<number, Counts>();
  readonly #waiters = new Set<Waiter>();
  readonly #client: () => KafkaClient;
  #layout: Layout;
  #lastOrder = 0;
  #isLooking = false;
  #onAllEnded: (() => void) | null = null;

  constructor(
    layout: Layout,
    directory: string,
    machine: (id: NodeId, events: MachineEvents) => LiveMachine,
  ) {
    this.#layout = layout;
    this.#state = new StateOfCluster(() => this.#layout, this.#machines);
    this.#keeper = new Keeper((started) => this.#state.begins(idOf(started.name)));
    for (const id of nodeIds(layout)) this.#machines.set(id, machine(id, this.#events(id)));
    this.strikes = new Strikes(this.#arena(), this.#state);
    let client: KafkaClient | null = null;
    this.#client = () => {
      const layout = this.#layout;
      client ??= ownClient(
        layout,
        realHost({ machine: 'control', directory }),
        controlClientId,
        brokerIds(layout),
      );
      return client;
    };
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
    this.strikes.endAll();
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
    return new Promise((resolve, reject) => {
      const waiter: Waiter = {
        condition,
        resolve(state) {
          clearTimeout(timer);
          resolve(state);
        },
      };
      const timer = setTimeout(() => {
        this.#waiters.delete(waiter);
        const why = missing(condition, this.state());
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
    this.strikes.observe(observation);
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
        if (missing(waiter.condition, state) !== null) continue;
        this.#waiters.delete(waiter);
        waiter.resolve(state);
      }
    });
  }

  #tellEnd(): void {
    if ([...this.#machines.values()].every(({ state }) => state === 'dead')) this.#onAllEnded?.();
  }

  #arena(): FaultContext {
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
