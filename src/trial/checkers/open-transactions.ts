import type { Offset, ProducerId } from '../../base/ids.ts';
import type { BatchFact } from './replica-log.ts';

/** The transactions that have records in a log that only grows, and no marker yet. */
export class OpenTransactions {
  /** Where each begins, the oldest first. */
  readonly #firstOffsets = new Map<ProducerId, Offset>();

  append({ baseOffset, inTransaction = null, producerId = -1 }: BatchFact): void {
    if (inTransaction === null) return;
    if (inTransaction !== 'records') this.#firstOffsets.delete(producerId);
    else if (!this.#firstOffsets.has(producerId)) this.#firstOffsets.set(producerId, baseOffset);
  }

  /**
   * Where the oldest begins; null where there is none. One that begins below `start` does not count:
   * a replica that has begun there knows nothing of it.
   */
  oldest(start: Offset): Offset | null {
    for (const offset of this.#firstOffsets.values()) if (offset >= start) return offset;
    return null;
  }
}
