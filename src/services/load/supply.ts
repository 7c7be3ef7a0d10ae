/**
 * Ends a load whose list runs out or starts over, because a long wait needs more inputs than the
 * scenario plans. A load may also make a bad input on purpose. To tell the two apart, it makes the
 * following inputs early, and looks whether the flaw keeps occurring.
 */

import { type Content, type Flaws, mostKept } from './flaws.ts';

/** An input that is made, but not yet sent. */
export interface Input {
  readonly key: unknown;
  content(): Content;
  send(): void;
}

/** Throws if the scenario's function does. */
type MakeInput = (n: number) => Input;

/** The load's list has ended. The message says what shows that. */
export class Exhausted extends Error {}

interface Made {
  readonly input: Input;
  readonly flaws: readonly string[];
}

export class Supply {
  readonly #flaws: Flaws;
  readonly #planned: number;
  /** The inputs that were made early, by their number. */
  readonly #ahead = new Map<number, Made>();
  /** The flaws that the load makes on purpose. */
  readonly #intended = new Set<string>();
  #next = 0;
  /** What the attempt to make input `#next` threw. */
  #failure: { readonly error: unknown } | null = null;

  constructor(flaws: Flaws, planned: number) {
    this.#flaws = flaws;
    this.#planned = planned;
  }

  /** Call it with 0, 1, 2 and so on. Throws `Exhausted`, or what `make` threw for this input. */
  take(n: number, make: MakeInput): Input {
    this.#makeUntil(n, make);
    const made = this.#ahead.get(n);
    if (made === undefined) throw this.#failure!.error;
    for (const flaw of made.flaws) {
      if (this.#intended.has(flaw)) continue;
      if (this.#lasts(flaw, n, make)) throw new Exhausted(`input ${n} and others ${flaw}`);
      this.#intended.add(flaw);
    }
    this.#ahead.delete(n);
    return made.input;
  }

  /**
   * Whether a flaw that first occurs in input `n` occurs again in each half of the next `n` inputs.
   * If the first `n` inputs used up a list of two or more entries, each half reads that list too.
   * An intended flaw in every `n`th input occurs in only one half. A more frequent one looks
   * exactly like the end of a list.
   */
  #lasts(flaw: string, n: number, make: MakeInput): boolean {
    this.#makeUntil(n + Math.min(n, mostKept), make);
    const [, ...later] = [...this.#ahead.values()].map(({ flaws }) => flaws.includes(flaw));
    const middle = Math.ceil(later.length / 2);
    // A half is empty if the scenario's function throws right after input `n`.
    const halves = [later.slice(0, middle), later.slice(middle)];
    return halves.every((half) => half.length === 0 || half.includes(true));
  }

  #makeUntil(last: number, make: MakeInput): void {
    try {
      for (; this.#next <= last && this.#failure === null; this.#next++) {
        const input = make(this.#next);
        const flaws = this.#flaws.of(input.content(), this.#next < this.#planned);
        this.#ahead.set(this.#next, { input, flaws });
      }
    } catch (error) {
      this.#failure = { error };
    }
  }
}
