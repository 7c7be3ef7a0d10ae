/**
 * The partitions that a consumer's next pass must look at. A partition with a request in flight is
 * left out until the request ends or the metadata changes, so the cost of a response does not grow
 * with the partitions of other leaders.
 */
import type { AssignedPartition } from './assigned-partition.ts';

const byPlace = (a: AssignedPartition, b: AssignedPartition): number => a.place - b.place;

/** `Array.prototype.sort` allocates its work space even for the usual handful of partitions. */
function sortByPlace(all: AssignedPartition[]): void {
  if (all.length > 16) all.sort(byPlace);
  for (let next = 1; next < all.length; next++) {
    const moved = all[next]!;
    let at = next;
    for (; at > 0 && byPlace(all[at - 1]!, moved) > 0; at--) all[at] = all[at - 1]!;
    all[at] = moved;
  }
}

export class DuePartitions {
  #due: AssignedPartition[] = [];
  #isSorted = true;
  #places = 0;
  #metadataVersion = -1;

  /** Puts a partition behind all others in the order of passes. */
  moveToEnd(partition: AssignedPartition): void {
    partition.place = this.#places++;
    this.#isSorted = false;
  }

  add(partition: AssignedPartition): void {
    if (partition.isDue) return;
    partition.isDue = true;
    if (partition.place < (this.#due.at(-1)?.place ?? -1)) this.#isSorted = false;
    this.#due.push(partition);
  }

  /** Takes all that are due, in order. The caller adds those that stay due. */
  take(
    assigned: ReadonlyMap<string, AssignedPartition>,
    metadataVersion: number,
  ): readonly AssignedPartition[] {
    if (metadataVersion !== this.#metadataVersion)
      for (const partition of assigned.values()) this.add(partition);
    this.#metadataVersion = metadataVersion;
    const due = this.#due;
    if (!this.#isSorted) sortByPlace(due);
    this.#due = [];
    this.#isSorted = true;
    for (const partition of due) partition.isDue = false;
    return due;
  }
}
