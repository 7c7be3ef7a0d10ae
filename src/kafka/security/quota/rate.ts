/** A rate over a sliding window of samples, measured as Kafka's quotas measure it. */
import type { QuotaWindow } from '../config.ts';

interface Sample {
  readonly startMs: number;
  total: number;
}

export class Rate {
  readonly #window: QuotaWindow;
  #samples: Sample[] = [];

  constructor(window: QuotaWindow) {
    this.#window = window;
  }

  record(amount: number, nowMs: number): void {
    const last = this.#samples.at(-1);
    if (last !== undefined && nowMs - last.startMs < this.#window.sampleMs) last.total += amount;
    else this.#samples.push({ startMs: nowMs, total: amount });
  }

  isEmpty(nowMs: number): boolean {
    const { samples, sampleMs } = this.#window;
    this.#samples = this.#samples.filter(({ startMs }) => nowMs - startMs < samples * sampleMs);
    return this.#samples.length === 0;
  }

  /** How long the client must pause for its rate to fall to the quota. */
  throttleMs(perSecond: number, nowMs: number): number {
    if (this.isEmpty(nowMs)) return 0;
    const { samples, sampleMs } = this.#window;
    const total = this.#samples.reduce((sum, sample) => sum + sample.total, 0);
    const spanMs = Math.max(nowMs - this.#samples[0]!.startMs, (samples - 1) * sampleMs, 1);
    return Math.min(maxThrottleMs, Math.max(0, Math.round((total * 1000) / perSecond - spanMs)));
  }
}

const maxThrottleMs = 0x7fff_ffff;
