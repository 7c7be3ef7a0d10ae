import type { Offset, ProducerId } from '../../base/ids.ts';
import type { BatchFact } from './replica-log.ts';

/**
 * The transactions of a partition that have committed records, and whose end no replica knows. A
 * marker counts though it is not committed: its coordinator has decided, and will write no other. A
 * replica that opens a log with it holds nobody up any more, as in Kafka.
 */
export class OpenTransactions {
  /** Where each begins that has no committed marker, the oldest first. */
  readonly #firstOffsets = new Map<ProducerId, Offset>();
  /** The highest at which any replica has had one. */
  readonly #markers = new Map<ProducerId, Offset>();

  /** To any replica. */
  appended({ baseOffset, inTransaction = null, producerId = -1 }: BatchFact): void {
    if (inTransaction === null || inTransaction === 'records') return;
    this.#markers.set(producerId, Math.max(baseOffset, this.#markers.get(producerId) ?? -1));
  }

  /** In the order of offsets. */
  committed({ baseOffset, inTransaction = null, producerId = -1 }: BatchFact): void {
    if (inTransaction === null) return;
    if (inTransaction !== 'records') this.#firstOffsets.delete(producerId);
    else if (!this.#firstOffsets.has(producerId)) this.#firstOffsets.set(producerId, baseOffset);
  }

  /**
   * Where the oldest begins; null where there is none. One that begins below `start` does not
   * count: a replica that has begun there knows nothing of it.
   */
  oldest(start: Offset): Offset | null {
    for (const [producerId, offset] of this.#firstOffsets)
      if (offset >= start && offset > (this.#markers.get(producerId) ?? -1)) return offset;
    return null;
  }
}
