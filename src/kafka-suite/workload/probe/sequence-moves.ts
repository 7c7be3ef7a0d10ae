/** Chooses the epoch and sequence numbers of a probe's next batch in one partition. */
import { pickOne } from '../../../base/pick.ts';
import type { RandomStream } from '../../../host/random.ts';

export interface Numbering {
  readonly epoch: number;
  readonly first: number;
  readonly count: number;
}

/** A broker recognizes a retry of this many batches (KIP-98). */
const retriedBatches = 5;
const mostRecords = 2;
const sequences = 0x8000_0000;

/** A move is listed as often as its weight says. Most epochs must outlast five batches. */
const moves = [
  ...Array.from({ length: 10 }, () => 'next' as const),
  ...(['retry', 'retry', 'oldest-retry', 'oldest-retry', 'forgotten', 'forgotten'] as const),
  ...(['gap', 'gap', 'same-first', 'same-last', 'straddle', 'restart'] as const),
  ...(['stale', 'stale', 'bump', 'bump-midway'] as const),
];

export class SequenceMoves {
  readonly #random: RandomStream;
  /** Oldest first. After a truncation, the log no longer has the last ones. */
  readonly #accepted: Numbering[] = [];
  /** The last batch that a leader should have appended. */
  #expected: Numbering | null = null;
  #isLost = false;

  constructor(random: RandomStream) {
    this.#random = random;
  }

  next(): Numbering {
    const random = this.#random;
    const count = 1 + random.int(mostRecords);
    const last = this.#accepted.at(-1);
    // An unknown producer may start anywhere, which is the only way to reach the wraparound.
    if (last === undefined)
      return { epoch: 1, first: pickOne([0, 7, sequences - 4], random), count };
    const { epoch } = last;
    const after = (by: number): number => (last.first + last.count + by + sequences) % sequences;
    const back = (batches: number): Numbering => this.#accepted.at(-batches) ?? last;
    switch (this.#isLost && random.int(3) === 0 ? 'bump' : pickOne(moves, random)) {
      case 'next':
        this.#expected = { epoch, first: after(0), count };
        return this.#expected;
      case 'retry':
        return back(1 + random.int(retriedBatches - 1));
      case 'oldest-retry':
        return back(retriedBatches);
      case 'forgotten':
        return back(retriedBatches + 1);
      case 'gap':
        return { epoch, first: after(pickOne([1, 1, 2, 1_000], random)), count };
      case 'same-first':
        return { ...last, count: (last.count % mostRecords) + 1 };
      case 'same-last': {
        const other = (last.count % mostRecords) + 1;
        return { epoch, first: after(-other), count: other };
      }
      case 'straddle':
        return { epoch, first: after(-1), count: 2 };
      case 'restart':
        return { epoch, first: 0, count };
      case 'stale': {
        const first = pickOne([0, last.first, after(0)], random);
        return { epoch: Math.max(0, epoch - 1), first, count: last.count };
      }
      case 'bump':
        return { epoch: epoch + 1 + random.int(2), first: 0, count };
      case 'bump-midway':
        return { ...last, epoch: epoch + 1, first: pickOne([1, last.first, after(0)], random) };
    }
  }

  acknowledged(batch: Numbering): void {
    const isSame = ({ epoch, first, count }: Numbering): boolean =>
      epoch === batch.epoch && first === batch.first && count === batch.count;
    if (this.#accepted.slice(-retriedBatches).some(isSame)) return;
    this.#accepted.push(batch);
    this.#isLost = false;
  }

  /** If the leader expects another sequence than the probe does, a new epoch soon follows. */
  rejected(batch: Numbering): void {
    this.#isLost ||= batch === this.#expected;
  }
}
