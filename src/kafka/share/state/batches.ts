/** The stored delivery state of offset ranges, and how updates are merged into it. */
import type { Offset } from '../../../base/ids.ts';

export interface StateBatch {
  readonly firstOffset: Offset;
  readonly lastOffset: Offset;
  readonly deliveryState: number;
  readonly deliveryCount: number;
}

type Batches = readonly StateBatch[];

/**
 * Returns ascending, disjoint batches from `start` on. Where batches overlap, the higher delivery
 * count wins, and then the later state. So a repeated or late update undoes nothing.
 */
export function mergeBatches(stored: Batches, updates: Batches, start: Offset): Batches {
  const disjoint = (some: Batches): Batches => {
    const half = some.length >> 1;
    return half === 0
      ? some
      : overlay(disjoint(some.slice(0, half)), disjoint(some.slice(half)), start);
  };
  return overlay(stored, disjoint(updates), start);
}

function overlay(left: Batches, right: Batches, start: Offset): Batches {
  const merged: StateBatch[] = [];
  for (let at = start, l = 0, r = 0; ;) {
    while (l < left.length && left[l]!.lastOffset < at) l++;
    while (r < right.length && right[r]!.lastOffset < at) r++;
    const heads = [left[l], right[r]].filter((batch) => batch !== undefined);
    if (heads.length === 0) return merged;
    const lastOffset = Math.min(
      ...heads.map((head) => (head.firstOffset > at ? head.firstOffset - 1 : head.lastOffset)),
    );
    const [winner] = heads.filter(({ firstOffset }) => firstOffset <= at).sort(byPriority);
    if (winner !== undefined) {
      const previous = merged.at(-1);
      const continues = previous?.lastOffset === at - 1 && byPriority(previous, winner) === 0;
      const firstOffset = continues ? merged.pop()!.firstOffset : at;
      merged.push({ ...winner, firstOffset, lastOffset });
    }
    at = lastOffset + 1;
  }
}

const byPriority = (a: StateBatch, b: StateBatch): number =>
  b.deliveryCount - a.deliveryCount || b.deliveryState - a.deliveryState;
