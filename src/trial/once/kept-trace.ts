/** A failure in real time cannot be replayed for its trace, so each such run keeps one. */

import type { TraceEntry, TraceSink } from '../../sim/trace.ts';

const mostEntries = 500_000;

/** It leaves out the events of the kernel and the disks. */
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
