/**
 * Which nodes belong to the cluster now, and how far the planned additions and removals of brokers
 * have come. A spare broker belongs to it from its start, and a removed one until it is stopped.
 */
import type { BrokerEpoch, NodeId } from '../../base/ids.ts';

export interface BrokerChange {
  readonly kind: string;
  readonly broker: NodeId;
  /** What it does or waits for now, such as `waiting for the broker to register`. */
  step: string;
  isDone: boolean;
  /** The topics whose throttled replicas it may have set and has not cleared yet. */
  readonly throttledTopics: Set<string>;
}

export class Membership {
  /** Of the plan. Each broker is added at most once and removed at most once. */
  readonly changes: readonly BrokerChange[];
  /** The brokers whose unregistration was requested, with the epoch that they had by then. */
  readonly unregistered = new Map<NodeId, BrokerEpoch>();
  readonly #absent: Set<NodeId>;

  constructor(
    spares: readonly NodeId[] = [],
    planned: readonly Pick<BrokerChange, 'kind' | 'broker'>[] = [],
  ) {
    this.#absent = new Set(spares);
    this.changes = planned.map(({ kind, broker }) => {
      const step = 'waiting for the admin client';
      return { kind, broker, step, isDone: false, throttledTopics: new Set() };
    });
  }

  has(node: NodeId): boolean {
    return !this.#absent.has(node);
  }

  /** False if it is a member already. */
  add(node: NodeId): boolean {
    return this.#absent.delete(node);
  }

  /** False if it is no member. */
  remove(node: NodeId): boolean {
    if (this.#absent.has(node)) return false;
    this.#absent.add(node);
    return true;
  }

  changeOf(kind: string, broker: NodeId): BrokerChange {
    return this.changes.find((one) => one.kind === kind && one.broker === broker)!;
  }
}
