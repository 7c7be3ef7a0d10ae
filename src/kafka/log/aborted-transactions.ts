/**
 * The aborted transactions of one segment: those whose marker stands in it. Readers of committed
 * records are told of them, so that they can leave out what came from them. By the offsets of their
 * markers, which rise.
 */
import { prefixLength } from '../../base/collections.ts';
import type { Offset, ProducerId } from '../../base/ids.ts';

export interface AbortedTransaction {
  readonly producerId: ProducerId;
  /** Of its first record in this partition. */
  readonly firstOffset: Offset;
  /** Of its marker. */
  readonly lastOffset: Offset;
  /** All transactions that end later begin at or above this offset. */
  readonly lastStableOffset: Offset;
}

/** Numbers that one of them takes in a file. */
const fieldsEach = 4;

export class AbortedTransactions {
  #all: AbortedTransaction[] = [];

  get isEmpty(): boolean {
    return this.#all.length === 0;
  }

  /** One that is known already, because its marker is read again, is left out. */
  add(aborted: AbortedTransaction): void {
    if (aborted.lastOffset > (this.#all.at(-1)?.lastOffset ?? -1)) this.#all.push(aborted);
  }

  /**
   * Collects those with records in [from, upTo) into `found`; false where no later segment can have
   * any.
   */
  collect(from: Offset, upTo: Offset, found: AbortedTransaction[]): boolean {
    for (let at = this.#firstAt(from); at < this.#all.length; at++) {
      const aborted = this.#all[at] as AbortedTransaction;
      if (aborted.firstOffset < upTo) found.push(aborted);
      if (aborted.lastStableOffset >= upTo) return false;
    }
    return true;
  }

  /**
   * Takes over those of a segment for which this one will stand, but for those whose markers are
   * gone: readers leave out all of a producer from an aborted transaction's start up to its marker.
   */
  takeOver(other: AbortedTransactions, gone: ReadonlySet<Offset>): void {
    for (const aborted of other.#all) if (!gone.has(aborted.lastOffset)) this.add(aborted);
  }

  /** Forgets those whose marker stands at `offset` or behind it. */
  truncate(offset: Offset): void {
    this.#all.length = this.#firstAt(offset);
  }

  toNumbers(): number[] {
    return this.#all.flatMap(({ producerId, firstOffset, lastOffset, lastStableOffset }) => [
      producerId,
      firstOffset,
      lastOffset,
      lastStableOffset,
    ]);
  }

  /** Takes over what `toNumbers` gave; false, and empty, where these are not so many. */
  load(numbers: readonly number[]): boolean {
    this.#all = [];
    if (numbers.length % fieldsEach !== 0) return false;
    for (let at = 0; at < numbers.length; at += fieldsEach) {
      const [producerId, firstOffset, lastOffset, lastStableOffset] = numbers.slice(
        at,
        at + fieldsEach,
      );
      this.#all.push({
        producerId,
        firstOffset,
        lastOffset,
        lastStableOffset,
      } as AbortedTransaction);
    }
    return true;
  }

  /** Place of the first whose marker is at or above `offset`. */
  #firstAt(offset: Offset): number {
    return prefixLength(this.#all, ({ lastOffset }) => lastOffset < offset);
  }
}
