/** An in-memory trace for real processes, whose replay is slow or, in real time, impossible. */

import type { TraceEntry, TraceSink } from '../../sim/trace.ts';

const mostEntries = 500_000;

/** Buffers trace entries in memory, except for scheduler events and disk operations. */
export class KeptTrace implements TraceSink {
  readonly #entries: TraceEntry[] = [];

  get isFull(): boolean {
    return this.#entries.length === mostEntries;
  }

  write(entry: TraceEntry): void {
    const { is } = entry.fact;
    if (is !== 'event' && is !== 'disk' && !this.isFull) this.#entries.push(entry);
  }

  copyTo(sink: TraceSink): void {
    for (const entry of this.#entries) sink.write(entry);
  }
}
