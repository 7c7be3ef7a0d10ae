/**
 * Partitions that leaders add to a transaction (KIP-890). Leaders ask at the same moment, and as a
 * rule before the markers of the last transaction are written. So who meets a change under way
 * waits a short time for its end, and all who have waited are added by one record.
 */
import type { Micros } from '../../base/ids.ts';
import type { Timer, Timers } from '../../host/timers.ts';
import { addPartitions } from './beginning.ts';
import type { Decide, OnAnswer } from './decision.ts';
import type { ProducerClaim } from './rules.ts';
import type { TransactionPartition } from './transaction.ts';

export interface Adding {
  readonly claim: ProducerClaim;
  readonly partitions: readonly TransactionPartition[];
  readonly done: OnAnswer;
}

interface Waiting {
  /** Of one claim. */
  readonly adds: [Adding, ...Adding[]];
  timer: Timer;
}

type Step = (id: string, decide: Decide, done: OnAnswer) => void;

const secondProtocol = 2;

export class WaitingAdds {
  readonly #timers: Timers;
  readonly #longestUs: Micros;
  readonly #step: Step;
  readonly #waiting = new Map<string, Waiting>();

  constructor(timers: Timers, longestUs: Micros, step: Step) {
    this.#timers = timers;
    this.#longestUs = longestUs;
    this.#step = step;
  }

  /** `done` runs once; with CONCURRENT_TRANSACTIONS where the change takes too long. */
  add(id: string, adding: Adding, isBusy: boolean): void {
    const waiting = this.#waiting.get(id);
    if (waiting !== undefined && isSame(waiting.adds[0].claim, adding.claim)) {
      waiting.adds.push(adding);
    } else if (waiting === undefined && isBusy) {
      this.#waiting.set(id, { adds: [adding], timer: this.#releaseAfter(this.#longestUs, id) });
    } else this.#decide(id, [adding]);
  }

  /** Nothing is in the way of this id any more. Who waits goes on in an event of its own. */
  wake(id: string): void {
    const waiting = this.#waiting.get(id);
    if (waiting === undefined) return;
    waiting.timer.cancel();
    waiting.timer = this.#releaseAfter(0, id);
  }

  #releaseAfter(delayUs: Micros, id: string): Timer {
    return this.#timers.after(delayUs, () => {
      const { adds } = this.#waiting.get(id)!;
      this.#waiting.delete(id);
      this.#decide(id, adds);
    });
  }

  #decide(id: string, adds: Waiting['adds']): void {
    const partitions = adds.flatMap((adding) => adding.partitions);
    this.#step(id, addPartitions(adds[0].claim, partitions, secondProtocol), (answer) => {
      for (const { done } of adds) done(answer);
    });
  }
}

const isSame = (a: ProducerClaim, b: ProducerClaim): boolean =>
  a.producerId === b.producerId && a.producerEpoch === b.producerEpoch;
