/** Decides when a transactional producer of the workload misbehaves, and how. */

import type { Micros } from '../../base/ids.ts';
import { pickOne } from '../../base/pick.ts';
import { msToMicros } from '../../base/time.ts';
import type { Host } from '../../host/host.ts';
import type { RandomStream } from '../../host/random.ts';
import type { TransactionWorkload } from '../config/workload.ts';

type Settings = NonNullable<TransactionWorkload['disruptions']>;
export type Disruption = Settings['kinds'][number];

/** The length of a stall, in percent of the transaction timeout. */
const stallPercents = [30, 60, 90, 130, 200] as const;
const momentsUs = [500, 3_000, 20_000] as const;
const pollUs: Micros = 100_000;
const longestGapUs: Micros = 300_000;

/** A producer rejects a record for this partition, which fails the transaction. */
export const invalidPartition = -1;

export class Disruptions {
  readonly #host: Host;
  readonly #settings: Settings;
  readonly #isHealing: () => boolean;
  readonly #random: RandomStream;
  /** By the machine's monotonic clock. */
  #dueUs: Micros = 0;

  constructor(
    host: Host,
    settings: Settings,
    isHealing: () => boolean,
    stream = 'transaction-disruptions',
  ) {
    this.#host = host;
    this.#settings = settings;
    this.#isHealing = isHealing;
    this.#random = host.random.stream(stream);
    this.#schedule();
  }

  /** The disruption that is due now, if any. There are none once healing has begun. */
  take(): Disruption | null {
    if (this.#host.clock.monotonicUs() < this.#dueUs || this.#isHealing()) return null;
    this.#schedule();
    return pickOne(this.#settings.kinds, this.#random);
  }

  /** Waits for less or more than the timeout, but not beyond the start of healing. */
  async stall(timeoutMs: number): Promise<void> {
    let leftUs = Math.floor((msToMicros(timeoutMs) * pickOne(stallPercents, this.#random)) / 100);
    for (; leftUs > 0 && !this.#isHealing(); leftUs -= pollUs)
      await sleep(this.#host, Math.min(leftUs, pollUs));
    this.#schedule();
  }

  /** Waits for about as long as a few requests take. */
  gap(): Promise<void> {
    return sleep(this.#host, this.#random.int(longestGapUs));
  }

  /** Waits for about as long as a part of one commit takes. */
  moment(): Promise<void> {
    return sleep(this.#host, this.#random.int(pickOne(momentsUs, this.#random)));
  }

  #schedule(): void {
    const waitMs = this.#random.int(2 * this.#settings.everyMs);
    this.#dueUs = this.#host.clock.monotonicUs() + msToMicros(waitMs);
  }
}

export function sleep(host: Host, durationUs: Micros): Promise<void> {
  return new Promise((resolve) => {
    host.timers.after(durationUs, resolve);
  });
}
