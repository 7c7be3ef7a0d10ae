/**
 * The trace of a run whose chaos may end early. Until that moment, the run is the same as one with
 * all its faults. Later entries are held back until it is known which of the two is reported.
 */

import type { TraceEntry, TraceSink } from '../../sim/trace.ts';

export class HeldTrace implements TraceSink {
  readonly #sink: TraceSink;
  #written = 0;
  #held: TraceEntry[] | null = null;

  constructor(sink: TraceSink) {
    this.#sink = sink;
  }

  write(entry: TraceEntry): void {
    if (this.#held !== null) this.#held.push(entry);
    else {
      this.#written++;
      this.#sink.write(entry);
    }
  }

  hold(): void {
    this.#held = [];
  }

  /** Writes the entries that were held back. */
  release(): void {
    for (const entry of this.#held ?? []) this.#sink.write(entry);
    this.#held = null;
  }

  /** Returns a sink for the run with all its faults, which skips the entries already written. */
  resumed(): TraceSink {
    let skipped = 0;
    return {
      write: (entry) => {
        if (skipped++ >= this.#written) this.#sink.write(entry);
      },
    };
  }
}
