/**
 * Calls a flow's `filter` once for each input: after the load, unless a wait for a recovery needs
 * the result earlier. Each method that calls it throws CallbackError.
 */

import { getOrCreate } from '../../base/collections.ts';
import type { Micros } from '../../base/ids.ts';
import type { Item } from '../context/end.ts';
import type { Flow } from '../declared/flow.ts';
import { called } from './items.ts';

export class Filter {
  /** A wait for a recovery needs the results for the inputs up to this time. */
  earlyUntilUs: Micros = -1;
  readonly #filter: Flow['filter'];
  /** By the array of ids, which all items of one entry share. */
  readonly #results = new Map<Item['ids'], boolean>();

  constructor({ filter }: Flow) {
    this.#filter = filter;
  }

  passes({ ids, record, spoiled, isOptional }: Item): boolean {
    const filter = this.#filter;
    // A filter may read the response.
    if (filter === undefined || spoiled || isOptional) return true;
    return getOrCreate(this.#results, ids, () => Boolean(called('filter', filter, record)));
  }

  /** Whether the filter has yet to be called for this input. */
  awaits(input: Item): boolean {
    return this.#filter !== undefined && !this.#results.has(input.ids);
  }

  /** Like `passes`, while the services still run. An input passes until its result is needed. */
  passingSoFar(inputs: readonly Item[]): readonly Item[] {
    return inputs.filter((one) =>
      one.origin.atUs <= this.earlyUntilUs
        ? this.passes(one)
        : (this.#results.get(one.ids) ?? true),
    );
  }
}
