/** One replica of a partition, as its observations tell it up to a moment. */
import { prefixLength } from '../../base/collections.ts';
import type { LogObservation } from '../../kafka/observation.ts';

export interface Batch {
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly leaderEpoch: number;
  readonly crc: number;
}

export class Replica {
  role: 'leader' | 'follower' | 'none' = 'none';
  leaderEpoch = -1;
  highWatermark = -1;
  start = 0;
  /** What stands in its log, in the order of offsets. */
  readonly batches: Batch[] = [];
  #emptyEnd = 0;

  /** Log end offset. */
  get end(): number {
    const last = this.batches.at(-1);
    return last === undefined ? this.#emptyEnd : last.lastOffset + 1;
  }

  log(seen: LogObservation): void {
    switch (seen.kind) {
      case 'log-opened':
        this.start = seen.start;
        this.#cut(seen.end);
        return;
      case 'batch-appended': {
        const { baseOffset, lastOffset, leaderEpoch, crc } = seen;
        this.#cut(baseOffset);
        this.batches.push({ baseOffset, lastOffset, leaderEpoch, crc });
        return;
      }
      case 'log-truncated':
        this.#cut(seen.to);
        return;
      case 'log-start-moved':
        this.start = seen.start;
        return;
      case 'log-deleted':
        this.#cut(0);
        this.role = 'none';
        return;
      default:
        return;
    }
  }

  /** The batch that holds an offset; undefined where none does. */
  at(offset: number): Batch | undefined {
    const { batches } = this;
    const found = batches[prefixLength(batches, ({ lastOffset }) => lastOffset < offset)];
    return found !== undefined && found.baseOffset <= offset ? found : undefined;
  }

  #cut(to: number): void {
    while (this.batches.length > 0 && this.batches.at(-1)!.lastOffset >= to) this.batches.pop();
    this.#emptyEnd = to;
  }
}

export const isSame = (a: Batch | undefined, b: Batch | undefined): boolean =>
  a?.baseOffset === b?.baseOffset && a?.leaderEpoch === b?.leaderEpoch && a?.crc === b?.crc;

/**
 * The first offset at which two logs hold different records, as far as both reach; null where one
 * is the beginning of the other. Logs that agree somewhere agree before it.
 */
export function partsAt(one: Replica, other: Replica): number | null {
  const end = Math.min(one.end, other.end);
  // A page that keeps only a window of the trace does not know the older batches.
  const known = [one, other].map(({ batches }) => batches[0]?.baseOffset ?? 0);
  const start = Math.max(one.start, other.start, ...known);
  if (end <= start || isSame(one.at(end - 1), other.at(end - 1))) return null;
  let [low, high] = [start, end - 1];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (isSame(one.at(middle), other.at(middle))) low = middle + 1;
    else high = middle;
  }
  return low;
}
