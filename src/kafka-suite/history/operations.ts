/**
 * Operations beside sends and polls: what administrators changed and read, where consumers went,
 * what producers did with themselves. Each is recorded when it is invoked, and completed as ok,
 * fail (certainly did not happen) or info (unknown).
 */

import { assert } from '../../base/assert.ts';
import type { Micros, NodeId, Offset, Uuid } from '../../base/ids.ts';
import type { Facts } from '../../harness/run/process-history.ts';
import type { Outcome } from './outcome.ts';

/** What an administrative operation changes, where it does. */
export type Change =
  | {
      readonly does: 'create';
      readonly topic: string;
      readonly partitions: number;
      readonly configs: Readonly<Record<string, string>>;
    }
  /** That topic, and none that has its name later. */
  | { readonly does: 'delete'; readonly topic: string; readonly topicId: Uuid }
  | { readonly does: 'grow'; readonly topic: string; readonly partitions: number }
  /** Null: the replicas from before a change under way. */
  | {
      readonly does: 'reassign';
      readonly topic: string;
      readonly partition: number;
      readonly replicas: readonly NodeId[] | null;
    }
  /** All records below an offset; null: all that are committed. */
  | {
      readonly does: 'delete-records';
      readonly topic: string;
      readonly partition: number;
      readonly below: Offset | null;
    }
  /** Null takes a value away. */
  | {
      readonly does: 'configure';
      readonly resource: 'topic' | 'broker';
      readonly name: string;
      readonly configs: Readonly<Record<string, string | null>>;
    };

export interface Operation {
  readonly id: number;
  /** The activity's kind, `create-topic`. */
  readonly kind: string;
  /** The client's machine, `a1`. */
  readonly by: string;
  readonly about: Facts;
  readonly change: Change | null;
  readonly invokedUs: Micros;
  completedUs: Micros;
  outcome: Outcome;
  /** An attempt got no response, so the request may still take effect later. */
  doubtful: boolean;
  error: string | null;
  result: Facts | null;
}

export class Operations {
  readonly all: Operation[] = [];
  /** The changes that services requested. Their outcomes are not followed, so each is `info`. */
  readonly ofServices: Operation[] = [];
  #open = 0;
  /** Clients that are in the middle of several. */
  readonly #busy = new Set<string>();

  /** How many have not completed, or are sure to follow. */
  get open(): number {
    return this.#open + this.#busy.size;
  }

  /** Until `rests` this client may begin one after the other. */
  works(by: string): void {
    this.#busy.add(by);
  }

  rests(by: string): void {
    this.#busy.delete(by);
  }

  invoke(from: Pick<Operation, 'kind' | 'by' | 'about' | 'change' | 'invokedUs'>): Operation {
    const operation: Operation = {
      id: this.all.length,
      ...from,
      completedUs: -1,
      outcome: 'pending',
      doubtful: false,
      error: null,
      result: null,
    };
    this.all.push(operation);
    this.#open++;
    return operation;
  }

  requestedByService(by: string, change: Change, atUs: Micros): void {
    const times = { invokedUs: atUs, completedUs: atUs };
    const unknown = { outcome: 'info', doubtful: false, error: null, result: null } as const;
    this.ofServices.push({
      id: -1,
      kind: change.does,
      by,
      about: {},
      change,
      ...times,
      ...unknown,
    });
  }

  /** Those of `all` and of `ofServices`, in the order of their invocations. */
  get withServices(): readonly Operation[] {
    return [...this.all, ...this.ofServices].sort((a, b) => a.invokedUs - b.invokedUs);
  }

  complete(
    operation: Operation,
    outcome: Exclude<Outcome, 'pending'>,
    atUs: Micros,
    { error = null, result = null }: { error?: string | null; result?: Facts | null } = {},
  ): void {
    assert(operation.outcome === 'pending', 'an operation completes once');
    this.#open--;
    operation.outcome = outcome;
    operation.completedUs = atUs;
    operation.error = error;
    operation.result = result;
  }

  /** Below which offset of `orders-0` anybody has asked for the deletion of records. */
  deletableBelow(partition: string): Offset {
    let deletable = 0;
    for (const { change } of [...this.all, ...this.ofServices]) {
      if (change?.does !== 'delete-records') continue;
      if (`${change.topic}-${change.partition}` !== partition) continue;
      deletable = Math.max(deletable, change.below ?? Number.POSITIVE_INFINITY);
    }
    return deletable;
  }

  /** The client's process ended before it was told of these: nobody knows. */
  abandon(by: string, atUs: Micros): void {
    this.rests(by);
    for (const operation of this.all) {
      if (operation.outcome !== 'pending' || operation.by !== by) continue;
      this.complete(operation, 'info', atUs, { error: 'its client died' });
    }
  }
}

/** What one broker tells of the cluster, read through the wire. */
export interface BrokerView {
  readonly broker: NodeId;
  /** `final`: after healing, when all administration was over. */
  readonly phase: 'workload' | 'final';
  readonly atUs: Micros;
  /** By Metadata, and by DescribeTopicPartitions. */
  readonly topics: readonly TopicView[];
  readonly described: readonly TopicView[];
  /**
   * The replicas of `orders-0`: those that it has or, by ListPartitionReassignments, is to have.
   */
  readonly replicas: Readonly<Record<string, readonly NodeId[]>>;
  /** What each topic and broker has of its own, by DescribeConfigs. */
  readonly configs: readonly {
    readonly resource: 'topic' | 'broker';
    readonly name: string;
    readonly values: Readonly<Record<string, string>>;
  }[];
  /** By DescribeCluster. */
  readonly brokers: readonly NodeId[];
}

export interface TopicView {
  readonly name: string;
  readonly id: Uuid;
  readonly partitions: number;
}
