/** The transaction markers that the logs have held, as evidence. No verdict rests on it. */

import { getOrCreate } from '../../base/collections.ts';
import type { Transaction } from '../history/transactions.ts';
import type { Handlers, SeenOf } from './seen.ts';

type Marker = SeenOf<'marker-appended'>;

/** The offsets of one transaction's records in one partition, and the markers that follow them. */
interface Run {
  readonly batches: (readonly [first: number, last: number])[];
  readonly markers: Marker[];
}

export class Markers {
  /** By partition. */
  readonly #runs = new Map<string, Run[]>();
  /** By partition and producer id. */
  readonly #latest = new Map<string, Run>();
  /** By partition, the newest batch. Its copies on followers come later, and do not count. */
  readonly #ends = new Map<string, { leaderEpoch: number; lastOffset: number }>();
  #isFirstCopy = false;

  readonly on: Handlers = {
    'batch-appended': ({ observation }) => {
      const { partition, inTransaction, producerId, leaderEpoch, baseOffset, lastOffset } =
        observation;
      if (inTransaction === undefined) return;
      const end = this.#ends.get(partition);
      this.#isFirstCopy =
        !end || (leaderEpoch - end.leaderEpoch || lastOffset - end.lastOffset) > 0;
      if (!this.#isFirstCopy) return;
      this.#ends.set(partition, observation);
      if (inTransaction !== 'records') return;
      const key = `${partition} ${producerId}`;
      if (this.#latest.get(key)?.markers.length !== 0) {
        this.#latest.set(key, { batches: [], markers: [] });
        getOrCreate(this.#runs, partition, () => []).push(this.#latest.get(key)!);
      }
      this.#latest.get(key)!.batches.push([baseOffset, lastOffset]);
    },
    'marker-appended': (seen) => {
      const { partition, producerId } = seen.observation;
      if (this.#isFirstCopy) this.#latest.get(`${partition} ${producerId}`)?.markers.push(seen);
    },
  };

  /** Those between its acknowledged records and its producer's next ones, in order of time. */
  of({ places }: Transaction): Marker[] {
    const runs = [...places.values()].map(
      (place) =>
        place &&
        this.#runs
          .get(place.partition)
          ?.findLast(({ batches }) =>
            batches.some(([first, last]) => first <= place.offset && place.offset <= last),
          ),
    );
    return [...new Set(runs)].flatMap((run) => run?.markers ?? []).sort((a, b) => a.id - b.id);
  }
}
