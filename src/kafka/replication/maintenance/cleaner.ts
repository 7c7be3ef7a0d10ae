/**
 * Compacts the logs of a broker, one at a time: of those that are due the one with the largest
 * uncompacted part first. It works a piece an event, so that requests pass in between, and not
 * faster than it may. A log that cannot be compacted is said once and left alone by this process; a
 * damaged one is healed.
 */
import { microsPerSecond, msToMicros } from '../../../base/time.ts';
import { DiskError } from '../../../host/disk.ts';
import type { Host } from '../../../host/host.ts';
import type { Timer } from '../../../host/timers.ts';
import type { NodeSettings } from '../../config.ts';
import type { Dirt } from '../../log/compaction/dirt.ts';
import type { Pace } from '../../log/compaction/pass.ts';
import { KafkaError } from '../../protocol/errors.ts';
import type { Partition } from '../partition.ts';

export interface CleanerOptions {
  readonly host: Host;
  readonly settings: NodeSettings;
  readonly partitions: Iterable<Partition>;
  /** Of one that could not be read; false where it is damaged. */
  readonly examine: (partition: Partition) => Promise<boolean>;
  readonly onError: (error: unknown) => void;
}

export class Cleaner {
  readonly #options: CleanerOptions;
  readonly #pace: Pace;
  readonly #leftAlone = new WeakSet<Partition>();
  #timer: Timer | null = null;
  #isStopped = false;

  constructor(options: CleanerOptions) {
    const { host, settings } = options;
    this.#options = options;
    this.#pace = {
      keyBytes: settings.logCleanerDedupeBufferSize,
      pieceBytes: settings.logCleanerIoBufferSize,
      pause: (bytes) => {
        const seconds = bytes / settings.logCleanerIoMaxBytesPerSecond;
        return new Promise((resolve) => {
          host.timers.after(Math.floor(seconds * microsPerSecond), resolve);
        });
      },
    };
  }

  start(): void {
    const { host, onError, settings } = this.#options;
    if (this.#isStopped) return;
    this.#timer = host.timers.after(msToMicros(settings.logCleanerBackoffMs), () => {
      this.#compactDue()
        .catch(onError)
        .then(() => this.start());
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  /** Until nothing is due any more, or a log was cut meanwhile, or the disk is full. */
  async #compactDue(): Promise<void> {
    for (let goesOn = true; goesOn && !this.#isStopped;) {
      const due = this.#choose();
      goesOn = due !== null && (await this.#compact(due.partition, due.dirt));
    }
  }

  #choose(): { partition: Partition; dirt: Dirt } | null {
    let chosen: { partition: Partition; dirt: Dirt } | null = null;
    for (const partition of this.#options.partitions) {
      // Before the first metadata it may be a stray.
      if (partition.state === null || this.#leftAlone.has(partition)) continue;
      const dirt = partition.log.compaction.findDirt(partition.highWatermark);
      if (dirt === null || !dirt.isDue) continue;
      if (dirt.ratio > (chosen?.dirt.ratio ?? -1)) chosen = { partition, dirt };
    }
    return chosen;
  }

  async #compact(partition: Partition, dirt: Dirt): Promise<boolean> {
    const { examine, host } = this.#options;
    try {
      const { outcome } = await partition.log.compaction.compact(dirt, this.#pace);
      return outcome === 'done';
    } catch (error) {
      const isUnread = error instanceof DiskError && error.doing === 'read';
      if (!isUnread && !(error instanceof KafkaError)) throw error;
      const isSound = await examine(partition);
      // A read that fails now and then is tried again.
      if (isSound && isUnread) return false;
      this.#leftAlone.add(partition);
      if (isSound) host.log('warn', `${partition.name} is not compacted: ${error.message}`);
      return true;
    }
  }
}
