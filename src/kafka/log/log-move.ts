/** A log's part in a move between log directories: as the original, or as the copy. */

import type { Offset } from '../../base/ids.ts';
import type { LogParts } from './parts.ts';

export class LogMove {
  readonly #parts: LogParts;
  #changedFrom: Offset = Number.MAX_SAFE_INTEGER;

  constructor(parts: LogParts) {
    this.#parts = parts;
  }

  noteChange(from: Offset): void {
    this.#changedFrom = Math.min(this.#changedFrom, from);
  }

  /** The lowest offset from which the log was truncated or compacted since the last call. */
  takeChangedFrom(): Offset {
    const from = this.#changedFrom;
    this.#changedFrom = Number.MAX_SAFE_INTEGER;
    return from;
  }

  /**
   * Takes the place of a log whose records it has copied: with its start, settings and epochs, also
   * those without records, and with its directory marked by `name` instead of `former`.
   */
  replace(original: LogMove, former: string, name: string): void {
    const { log, flushing, durability, observer, segments, epochs, knowledge } = this.#parts;
    const other = original.#parts;
    log.advanceLogStart(other.log.logStartOffset);
    flushing.guard(() => durability.rename(former, name));
    observer.opened(log.logStartOffset, segments.endOffset, true, knowledge());
    log.updateSettings(other.settings());
    for (const { epoch, startOffset } of other.epochs.entries)
      if (epoch > epochs.latest) epochs.assign(epoch, startOffset);
  }
}
