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
  /** The transactions with a committed marker, in the order of their markers. */
  readonly #ended: { readonly first: Offset; readonly marker: Offset }[] = [];

  /** To any replica. */
  appended({ baseOffset, inTransaction = null, producerId = -1 }: BatchFact): void {
    if (inTransaction === null || inTransaction === 'records') return;
    this.#markers.set(producerId, Math.max(baseOffset, this.#markers.get(producerId) ?? -1));
  }

  /** In the order of offsets. */
  committed({ baseOffset, inTransaction = null, producerId = -1 }: BatchFact): void {
    if (inTransaction === null) return;
    const first = this.#firstOffsets.get(producerId);
    if (inTransaction === 'records') this.#firstOffsets.set(producerId, first ?? baseOffset);
    else if (first !== undefined) {
      this.#firstOffsets.delete(producerId);
      this.#ended.push({ first, marker: baseOffset });
    }
  }

  /** The last stable offset of a replica that has this high watermark. */
  stableAt(highWatermark: Offset): Offset {
    let stable = Math.min(highWatermark, ...this.#firstOffsets.values());
    for (let at = this.#ended.length - 1; at >= 0 && this.#ended[at]!.marker >= highWatermark; at--)
      stable = Math.min(stable, this.#ended[at]!.first);
    return stable;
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
