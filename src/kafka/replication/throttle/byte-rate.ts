/**
 * Measures bytes per second as Kafka's replication quotas do: over the last 11 samples of one
 * second each, and never over less than one second.
 */
import type { Micros } from '../../../base/ids.ts';
import { microsPerSecond } from '../../../base/time.ts';

interface Sample {
  readonly startUs: Micros;
  lastUs: Micros;
  bytes: number;
}

const sampleUs = microsPerSecond;
/** A sample is dropped this long after its last bytes were recorded. */
const rateWindowUs: Micros = 11 * sampleUs;

export class ByteRate {
  /** Oldest first. */
  readonly #samples: Sample[] = [];

  record(bytes: number, nowUs: Micros): void {
    const current = this.#samples.at(-1);
    if (current !== undefined && nowUs - current.startUs < sampleUs) {
      current.bytes += bytes;
      current.lastUs = nowUs;
      return;
    }
    this.#expire(nowUs);
    this.#samples.push({ startUs: nowUs, lastUs: nowUs, bytes });
  }

  perSecond(nowUs: Micros): number {
    this.#expire(nowUs);
    let bytes = 0;
    for (const sample of this.#samples) bytes += sample.bytes;
    const elapsedUs = nowUs - (this.#samples[0]?.startUs ?? nowUs);
    return (bytes * microsPerSecond) / Math.max(elapsedUs, sampleUs);
  }

  #expire(nowUs: Micros): void {
    const samples = this.#samples;
    while (samples[0] !== undefined && nowUs - samples[0].lastUs >= rateWindowUs) samples.shift();
  }
}
