/**
 * Hands the group's decisions to the application, one at a time. With a `rebalance_cb`, each waits
 * for a poll and then for the application's call of `assign` or `unassign`. No record is delivered
 * in between. Without one, it takes effect at once.
 */
import { type TopicPartition, without } from '../../kafka/client/group/topic-partition.ts';
import type { Session } from '../connection/session.ts';
import { codes } from '../errors.ts';
import { partitionForEvent } from '../partitions.ts';

interface Change {
  readonly assigns: boolean;
  readonly partitions: readonly TopicPartition[];
  readonly done: () => void;
}

export interface RebalancesParts {
  readonly session: Session;
  readonly hasCallback: boolean;
  readonly isCooperative: boolean;
  /** What happens without a callback. It must end in `applied`. */
  readonly apply: (assigns: boolean, partitions: readonly TopicPartition[]) => void;
  readonly afterCommits: (callback: () => void) => void;
}

export class Rebalances {
  /** Another member may own the partitions already. It lasts until they are unassigned. */
  isLost = false;
  /** The group has assigned something, possibly nothing. */
  hasJoined = false;
  readonly #parts: RebalancesParts;
  readonly #changes: Change[] = [];
  #phase: 'idle' | 'awaits-poll' | 'awaits-call' | 'awaits-commits' = 'idle';
  #ownsNothing = false;
  #whenIdle: (() => void)[] = [];

  constructor(parts: RebalancesParts) {
    this.#parts = parts;
  }

  get isBusy(): boolean {
    return this.#changes.length > 0;
  }

  assign(partitions: readonly TopicPartition[], done: () => void = () => {}): void {
    this.revokeNothing();
    this.hasJoined = true;
    this.#ownsNothing = partitions.length === 0 && !this.#parts.isCooperative;
    this.#add({ assigns: true, partitions, done });
  }

  revoke(partitions: readonly TopicPartition[], done: () => void = () => {}): void {
    this.#add({ assigns: false, partitions, done });
  }

  /** The eager protocol revokes an empty assignment too. */
  revokeNothing(): void {
    if (!this.#ownsNothing) return;
    this.#ownsNothing = false;
    this.revoke([]);
  }

  lose(partitions: readonly TopicPartition[]): void {
    const revoked = this.#changes.flatMap((one) => (one.assigns ? [] : one.partitions));
    const rest = without(partitions, revoked);
    this.isLost = true;
    if (rest.length > 0) this.revoke(rest);
  }

  /** The application has changed its assignment. */
  applied(): void {
    if (this.#phase !== 'awaits-call') return;
    this.#phase = 'awaits-commits';
    const change = this.#changes[0]!;
    const { session, afterCommits } = this.#parts;
    const finish = (): void => {
      this.#changes.shift();
      this.#phase = 'idle';
      if (this.#changes.every(({ assigns }) => assigns)) this.isLost = false;
      change.done();
      this.#next();
      if (!this.isBusy) for (const callback of this.#whenIdle.splice(0)) callback();
      session.onEvent();
    };
    // A later event, because the group may be in the middle of a step.
    session.bridge.host.timers.after(0, change.assigns ? finish : () => afterCommits(finish));
  }

  whenIdle(callback: () => void): void {
    if (this.isBusy) this.#whenIdle.push(callback);
    else callback();
  }

  #add(change: Change): void {
    this.#changes.push(change);
    this.#next();
  }

  #next(): void {
    const [change] = this.#changes;
    if (change === undefined || this.#phase !== 'idle') return;
    const { session, hasCallback, apply } = this.#parts;
    if (!hasCallback) {
      this.#phase = 'awaits-call';
      apply(change.assigns, change.partitions);
      return;
    }
    this.#phase = 'awaits-poll';
    session.enqueue(() => {
      this.#phase = 'awaits-call';
      const code = change.assigns ? codes.assignPartitions : codes.revokePartitions;
      session.dispatch('rebalance_cb', code, change.partitions.map(partitionForEvent));
    });
  }
}
