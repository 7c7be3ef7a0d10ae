/**
 * What both group protocols share: the step loop, the owned partitions with their listeners, the
 * backoff, and the callbacks of `leave`. A subclass keeps its protocol's state and takes the steps.
 */

import type { Micros } from '../../../../base/ids.ts';
import { notTimed } from '../../wake-timer.ts';
import type { TopicPartition } from '../topic-partition.ts';
import { comparePartitions } from '../topic-partition.ts';
import type { MemberSettings, MemberWorld } from './membership.ts';
import { Vigil } from './vigil.ts';

export abstract class Member<Owned extends TopicPartition> {
  protected readonly settings: MemberSettings;
  protected readonly world: MemberWorld;
  protected readonly vigil: Vigil;
  /** Replaced on each change, so that its identity shows whether it has changed. */
  protected held: readonly Owned[] = [];
  /** Failed requests in a row, and when the next may be sent. */
  protected failures = 0;
  protected retryAtUs: Micros = 0;
  /** A token for the listener that is running. */
  #listener: object | null = null;
  readonly #whenGone: (() => void)[] = [];
  /** Requests to leave that have no response yet. */
  #leaves = 0;
  #loop: 'idle' | 'stepping' | 'again' = 'idle';

  constructor(settings: MemberSettings, world: MemberWorld) {
    this.settings = settings;
    this.world = world;
    this.vigil = new Vigil(settings, world.nowUs());
  }

  protected abstract step(nowUs: Micros): void;
  protected abstract unsubscribe(): void;
  protected abstract readonly keyOf: (partition: Owned) => string;

  polled(): void {
    this.vigil.polled(this.world.nowUs());
    this.wake();
  }

  waits(isWaiting: boolean): void {
    this.vigil.waits(isWaiting, this.world.nowUs());
    this.wake();
  }

  leave(done: () => void): void {
    this.#whenGone.push(done);
    this.unsubscribe();
    this.wake();
  }

  /** Takes all steps that are due. What a listener asks for during a step comes after that step. */
  wake(): void {
    const isNested = this.#loop !== 'idle';
    this.#loop = 'again';
    if (isNested) return;
    while (this.#loop === 'again') {
      this.#loop = 'stepping';
      this.step(this.world.nowUs());
    }
    this.#loop = 'idle';
  }

  protected get isListening(): boolean {
    return this.#listener !== null;
  }

  protected get heartbeatTimeoutUs(): Micros {
    const { requestTimeoutUs, sessionTimeoutUs } = this.settings;
    return Math.min(requestTimeoutUs, Math.floor(sessionTimeoutUs / 3));
  }

  protected wakeAtFirst(nowUs: Micros, ...timesUs: Micros[]): void {
    const wakeUs = Math.min(...timesUs);
    if (wakeUs > nowUs && wakeUs !== notTimed) this.world.wakeAt(wakeUs);
  }

  protected backOff(): void {
    this.failures++;
    this.retryAtUs = this.world.nowUs() + this.world.backoffUs(this.failures);
  }

  /** The partitions of `all` that are not among `others`. */
  protected without(all: readonly Owned[], others: readonly Owned[]): Owned[] {
    const keys = new Set(others.map(this.keyOf));
    return all.filter((each) => !keys.has(this.keyOf(each)));
  }

  protected giveUp(partitions: readonly Owned[], then?: () => void): void {
    const done = this.#listen(() => {
      this.held = this.without(this.held, partitions);
      then?.();
    });
    this.world.revoke(partitions.map(named), done);
  }

  protected take(added: readonly Owned[]): void {
    this.held = [...this.held, ...added].sort(comparePartitions);
    this.world.assign(added.map(named), this.#listen());
  }

  /** Loses all partitions at once. Update other state first: the listener may call back. */
  protected loseAll(): void {
    const lost = this.held;
    this.held = [];
    this.#listener = null;
    if (lost.length > 0) this.world.lose(lost.map(named));
  }

  /** Returns the callback for a request to leave. A close waits for it, or it might not be sent. */
  protected awaitLeave(then: () => void): () => void {
    this.#leaves++;
    return () => {
      this.#leaves--;
      then();
      this.wake();
    };
  }

  protected announceGone(): void {
    if (this.#leaves > 0) return;
    for (const callback of this.#whenGone.splice(0)) callback();
  }

  #listen(then?: () => void): () => void {
    const listener = {};
    this.#listener = listener;
    return () => {
      if (this.#listener !== listener) return;
      this.#listener = null;
      then?.();
      this.wake();
    };
  }
}

export const named = ({ topic, partition }: TopicPartition): TopicPartition => ({
  topic,
  partition,
});
