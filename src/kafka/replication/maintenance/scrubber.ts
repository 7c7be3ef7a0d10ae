/**
 * Reads all records of a broker again from time to time (log.scrub.interval.ms), one replica after
 * the other, and has those healed that their disk has damaged.
 */
import { microsPerSecond, msToMicros } from '../../../base/time.ts';
import type { Host } from '../../../host/host.ts';
import type { Timer } from '../../../host/timers.ts';
import type { NodeSettings } from '../../config.ts';
import { findDamage } from '../../log/damage.ts';
import type { Partition } from '../partition.ts';

export interface ScrubberOptions {
  readonly host: Host;
  readonly settings: NodeSettings;
  readonly partitions: ReadonlySet<Partition>;
  /** False where nobody else has all records. */
  readonly heal: (partition: Partition) => boolean;
  /** All was read again, and nothing found. */
  readonly onSound: () => void;
  readonly onError: (error: unknown) => void;
}

/** So that it takes a small part of what a disk can do. */
const bytesPerSecond = 50_000_000;

export class Scrubber {
  readonly #options: ScrubberOptions;
  /** What was said of damaged replicas that nobody can heal. */
  readonly #said = new WeakMap<Partition, string>();
  /** Replicas that are read now: whoever asks meanwhile waits for the same answer. */
  readonly #running = new Map<Partition, Promise<boolean>>();
  #timer: Timer | null = null;
  #isStopped = false;

  constructor(options: ScrubberOptions) {
    this.#options = options;
  }

  start(): void {
    const { host, onError, settings } = this.#options;
    if (this.#isStopped) return;
    this.#timer = host.timers.after(msToMicros(settings.logScrubIntervalMs), () => {
      this.#readAll()
        .catch(onError)
        .then(() => this.start());
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  /** Reads one replica again, and has it healed where it is damaged; false there. */
  examine(partition: Partition): Promise<boolean> {
    const running = this.#running.get(partition);
    if (running !== undefined) return running;
    const begun = this.#examine(partition).finally(() => this.#running.delete(partition));
    this.#running.set(partition, begun);
    return begun;
  }

  async #examine(partition: Partition): Promise<boolean> {
    const { partitions } = this.#options;
    const isOver = (): boolean =>
      this.#isStopped || !partitions.has(partition) || partition.log.hasFailed;
    if (isOver()) return true;
    const { log } = partition;
    const damage = await findDamage(log, async (bytes) => {
      await this.#pause(bytes);
      return !isOver() && partition.log === log;
    });
    if (damage === null) return true;
    this.#found(partition, damage);
    return false;
  }

  async #readAll(): Promise<void> {
    const { onSound, partitions } = this.#options;
    let isSound = true;
    for (const partition of [...partitions]) {
      // Before the first metadata nobody knows who else has it.
      const isDone = partition.state !== null && (await this.examine(partition));
      isSound &&= isDone;
    }
    if (isSound && !this.#isStopped) onSound();
  }

  #found(partition: Partition, damage: string): void {
    const { heal, host } = this.#options;
    // Where the whole directory has failed this throws, and nothing can be healed there.
    host.disk.list(partition.log.directory);
    const remedy = heal(partition)
      ? 'the replica is fetched anew from its leader'
      : 'no other replica is in sync: bring one back, or restore the file';
    const said = `${damage}; ${remedy}`;
    if (this.#said.get(partition) !== said) host.log('error', said);
    this.#said.set(partition, said);
  }

  #pause(bytes: number): Promise<void> {
    const delayUs = Math.floor((bytes / bytesPerSecond) * microsPerSecond);
    return new Promise((resolve) => void this.#options.host.timers.after(delayUs, resolve));
  }
}
