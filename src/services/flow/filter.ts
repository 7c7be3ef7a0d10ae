/**
 * Keeps the answers of a flow's `filter`. It is usually asked once for each input, after the load.
 * If a wait for a recovery needs an earlier answer, every input is put to it at least twice.
 * Each method that asks it throws CallbackError.
 */

import type { Micros } from '../../base/ids.ts';
import { dependsOnItsCalls, type TwoAnswers } from './call-state.ts';
import type { Item } from './end.ts';
import type { Flow } from './flow.ts';
import { called, type Items } from './items.ts';

export class Filter {
  /** A wait for a recovery needs the answers for the inputs up to this time. */
  earlyUntilUs: Micros = -1;
  readonly #filter: Flow['filter'];
  readonly #items: Items;
  /** By `Items.keyOf`, in the order of the calls. */
  readonly #early = new Map<object, boolean>();
  readonly #later = new Map<object, boolean>();
  /** It gave two answers for one input while no time passed. */
  #hasCallState = false;
  #keepsEarly = false;

  constructor({ filter }: Flow, items: Items) {
    this.#filter = filter;
    this.#items = items;
  }

  passes(input: Item): boolean {
    // A filter may read the response.
    if (input.spoiled || input.isOptional) return true;
    const later = this.#answer(this.#later, input);
    return this.#keepsEarly ? (this.#early.get(this.#items.keyOf(input)) ?? later) : later;
  }

  /** Like `passes`, while the services still run. An input passes until the filter is asked. */
  passesSoFar(input: Item): boolean {
    const later = this.#later.get(this.#items.keyOf(input));
    return later ?? (input.origin.atUs > this.earlyUntilUs || this.#answer(this.#early, input));
  }

  /** Whether the input passes, or could if `settle` chose the later answers. */
  mayPass(input: Item): boolean {
    return this.passes(input) || this.#answer(this.#later, input);
  }

  /**
   * Chooses between the early answers and the later ones. The early ones count only if the filter
   * seems to depend on its own calls, and if they fit the outputs better. Returns the inputs whose
   * answers differ.
   */
  settle(inputs: readonly Item[], readOutputs: () => readonly Item[]): Item[] {
    if (this.#early.size === 0) return [];
    const unasked = inputs.filter((one) => !this.#early.has(this.#items.keyOf(one)));
    const early = (one: Item): boolean => this.#answer(this.#early, one);
    const hasChanged = (one: Item): boolean => early(one) !== this.#answer(this.#later, one);
    for (const one of unasked) early(one);
    const changed = inputs.filter(hasChanged);
    if (changed.length === 0) return changed;
    this.#hasCallState ||= unasked.some(hasChanged);
    const outputs = readOutputs();
    const ids = new Set(outputs.flatMap((one) => one.ids));
    // A service may be stuck, so the inputs after its last output prove nothing.
    const lastUs = outputs.reduce((most, { origin }) => Math.max(most, origin.atUs), 0);
    const compared = changed.filter(({ origin }) => origin.atUs <= lastUs);
    const fitting = compared.filter((one) => early(one) === ids.has(one.ids[0]!));
    this.#keepsEarly =
      2 * fitting.length > compared.length &&
      (this.#hasCallState || dependsOnItsCalls(this.#bothAnswers(inputs)));
    return changed;
  }

  #bothAnswers(inputs: readonly Item[]): TwoAnswers[] {
    const byKey = new Map(inputs.map((one) => [this.#items.keyOf(one), one]));
    const textOf = (passes: boolean | undefined): string | null => (passes ? 'passes' : null);
    return [...this.#early]
      .filter(([key]) => byKey.has(key))
      .map(([key, early]) => ({
        early: textOf(early),
        later: textOf(this.#later.get(key)),
        askAgain: () => textOf(this.#ask(byKey.get(key)!)),
      }));
  }

  #answer(round: Map<object, boolean>, input: Item): boolean {
    if (this.#filter === undefined) return true;
    const key = this.#items.keyOf(input);
    if (!round.has(key)) round.set(key, this.#ask(input));
    return round.get(key)!;
  }

  #ask({ record }: Item): boolean {
    return Boolean(called('filter', this.#filter!, record));
  }
}
