/** The cluster's state after each record: kept, and taken further where the next moment is later. */
import { ClusterState } from '../cluster/state.ts';
import type { PageRecord } from './record.ts';

export class StateAt {
  #state = new ClusterState();
  #done = 0;

  /** With all records below `end` taken in. */
  upTo(records: readonly PageRecord[], end: number): ClusterState {
    if (end < this.#done) {
      this.#state = new ClusterState();
      this.#done = 0;
    }
    for (; this.#done < end; this.#done++) {
      const record = records[this.#done]!;
      if (record.is !== 'client') this.#state.apply(record);
    }
    return this.#state;
  }
}
