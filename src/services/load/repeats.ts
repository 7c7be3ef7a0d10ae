/**
 * Notices that a load's list of inputs has wrapped around. A correct service would turn a repeated
 * input into a duplicate output.
 */

import { Digest } from '../../base/digest.ts';

/** The inputs of all loads that write to one end of a flow. */
export class Repeats {
  /** Null once a planned input was a repetition: such a load repeats inputs on purpose. */
  #seen: Set<string> | null = new Set();

  get areIntended(): boolean {
    return this.#seen === null;
  }

  /** Returns whether an input after the planned ones repeats an earlier one. */
  add(parts: readonly (Uint8Array | null)[], isPlanned: boolean): boolean {
    if (this.#seen === null) return false;
    const hash = new Digest();
    for (const part of parts) hash.foldBytes(part ?? new Uint8Array());
    const digest = hash.toString();
    const isRepeated = this.#seen.has(digest);
    this.#seen.add(digest);
    if (isRepeated && isPlanned) this.#seen = null;
    return isRepeated && !isPlanned;
  }
}
