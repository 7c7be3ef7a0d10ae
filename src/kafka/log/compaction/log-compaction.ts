/** Compacts one log, and keeps its flushes, its observer and its copies consistent with that. */

import type { Offset } from '../../../base/ids.ts';
import { DiskError } from '../../../host/disk.ts';
import type { LogMove } from '../log-move.ts';
import type { LogParts } from '../parts.ts';
import type { Dirt } from './dirt.ts';
import { findDirt } from './dirt.ts';
import type { CompactionResult, CompactionWork, Pace } from './pass.ts';
import { compact } from './pass.ts';

export class LogCompaction {
  readonly #parts: LogParts;
  readonly #move: LogMove;

  constructor(parts: LogParts, move: LogMove) {
    this.#parts = parts;
    this.#move = move;
  }

  /** What is due for compaction where all below `highWatermark` is committed; null for nothing. */
  findDirt(highWatermark: Offset): Dirt | null {
    const { log, rules, segments, settings, isOpen, wallMs } = this.#parts;
    if (!settings().cleanupPolicy.includes('compact') || !isOpen()) return null;
    const stable = log.lastStableOffset(highWatermark);
    const limit = rules.compactsUpTo(highWatermark, stable, segments.endOffset);
    return findDirt(segments.all, settings(), limit, wallMs());
  }

  /**
   * Keeps of each key the newest record, in what `findDirt` found. Rejects with a KafkaError where
   * that cannot be, and with a DiskError; a disk without room for it leaves the log as it was.
   */
  async compact(dirt: Dirt, pace: Pace): Promise<CompactionResult> {
    const { disk, directory, segments, rules, isOpen, observer, producers, flushing } = this.#parts;
    const work: CompactionWork = {
      ...{ disk, directory, segments, rules, isOpen, pace },
      settings: this.#parts.settings(),
      nowMs: this.#parts.wallMs(),
      begins: (to) => {
        observer.compacting(to);
        return new Map(Array.from(producers.entries, (entry) => [entry.producerId, entry.end]));
      },
      replace: (former, file, compacted) => {
        flushing.guard(() => segments.replace(former, file, compacted));
        flushing.replaced();
        this.#move.noteChange(compacted.baseOffset);
        observer.compacted(compacted.baseOffset, compacted.endOffset, work.nowMs);
        return flushing.flush();
      },
    };
    try {
      return await compact(work, dirt);
    } catch (error) {
      if (!(error instanceof DiskError) || flushing.failure !== null) throw flushing.failed(error);
      if (error.code === 'ENOSPC') return { outcome: 'void' };
      throw error.doing === 'read' ? error : flushing.failed(error);
    }
  }
}
