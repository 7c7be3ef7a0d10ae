/**
 * Keeps the answers of a flow's `filter`. It is usually asked once for each input, after the load.
 * If a wait for a recovery needs an earlier answer, every input is put to it at least twice.
 * Each method that asks it throws CallbackError.
 */

import type { Micros } from '../../base/ids.ts';
import { type Answer, changesAtOnce, dependsOnItsCalls, skipsFirstCalls } from './call-state.ts';
import type { Item } from './end.ts';
import type { Flow } from './flow.ts';
import { called, type Items } from './items.ts';

export class Filter {
  /** A wait for a recovery needs the answers for the inputs up to this time. */
  earlyUntilUs: Micros = -1;
  /** The load will send no further input. */
  hasLoadEnded = false;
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
  passingSoFar(inputs: readonly Item[]): readonly Item[] {
    if (this.#filter === undefined) return inputs;
    const known = (one: Item): boolean | undefined =>
      this.#later.get(this.#items.keyOf(one)) ?? this.#early.get(this.#items.keyOf(one));
    const unasked = inputs.filter((one) => known(one) === undefined);
    const due = unasked.filter(({ origin }) => origin.atUs <= this.earlyUntilUs);
    const isFirst = this.#early.size === 0;
    const answers = due.map((one) => this.#answerOf(this.#early, one));
    if (isFirst) this.#hasCallState = skipsFirstCalls(answers);
    // No input will be left with which `settle` could test the filter.
    if (this.hasLoadEnded && due.length === unasked.length)
      this.#hasCallState ||= changesAtOnce(answers);
    return inputs.filter((one) => known(one) ?? true);
  }

  /**
   * Chooses between the early answers and the later ones. The early ones count only if the filter
   * depends on its own calls. Returns the inputs whose answers differ.
   */
  settle(inputs: readonly Item[]): Item[] {
    if (this.#early.size === 0) return [];
    const unasked = inputs.filter((one) => !this.#early.has(this.#items.keyOf(one)));
    const early = (one: Item): boolean => this.#answer(this.#early, one);
    const hasChanged = (one: Item): boolean => early(one) !== this.#answer(this.#later, one);
    for (const one of unasked) early(one);
    const changed = inputs.filter(hasChanged);
    if (changed.length === 0) return changed;
    this.#hasCallState ||= unasked.some(hasChanged);
    this.#keepsEarly =
      this.#hasCallState ||
      dependsOnItsCalls(inputs.map((one) => this.#answerOf(this.#later, one)));
    return changed;
  }

  #answerOf(round: Map<object, boolean>, input: Item): Answer {
    const textOf = (passes: boolean): string | null => (passes ? 'passes' : null);
    return { answer: textOf(this.#answer(round, input)), askAgain: () => textOf(this.#ask(input)) };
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
