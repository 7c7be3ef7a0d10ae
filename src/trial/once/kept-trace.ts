/** An in-memory trace for real-time runs, whose failures cannot be replayed to get a trace. */

import type { TraceEntry, TraceSink } from '../../sim/trace.ts';

const mostEntries = 500_000;

/** Buffers trace entries in memory, except for scheduler events and disk operations. */
export class KeptTrace implements TraceSink {
  readonly #entries: TraceEntry[] = [];

  write(entry: TraceEntry): void {
    const { is } = entry.fact;
    if (is !== 'event' && is !== 'disk' && this.#entries.length < mostEntries)
      this.#entries.push(entry);
  }

  copyTo(sink: TraceSink): void {
    for (const entry of this.#entries) sink.write(entry);
  }
}
