/** `monitorEventLoopDelay`: how long a repeating timer takes in virtual time, in nanoseconds. */
import type { Timeout } from '../../process/timers.ts';
import type { ModuleContext } from '../context.ts';

export function eventLoopDelay({ timers, host }: ModuleContext, resolutionMs: number): object {
  let samples: number[] = [];
  let timer: Timeout | null = null;
  const meanOf = (values: number[]): number => values.reduce((a, b) => a + b, 0) / values.length;
  const percentile = (rank: number): number =>
    samples.sort((a, b) => a - b)[Math.max(0, Math.ceil((samples.length * rank) / 100) - 1)] ?? 0;
  const histogram = {
    enable(): boolean {
      if (timer !== null) return false;
      let lastUs = host.clock.monotonicUs();
      const sample = (): void => {
        const nowUs = host.clock.monotonicUs();
        samples.push((nowUs - lastUs) * 1000);
        lastUs = nowUs;
      };
      timer = timers.setInterval(sample, resolutionMs).unref();
      return true;
    },
    disable(): boolean {
      const wasEnabled = timer !== null;
      timer?.close();
      timer = null;
      return wasEnabled;
    },
    reset(): void {
      samples = [];
    },
    percentile,
  };
  const facts = {
    count: () => samples.length,
    min: () => (samples.length === 0 ? 2 ** 63 : percentile(0)),
    max: () => percentile(100),
    mean: () => meanOf(samples),
    stddev() {
      const mean = meanOf(samples);
      return Math.sqrt(meanOf(samples.map((value) => (value - mean) * (value - mean))));
    },
  };
  for (const [name, get] of Object.entries(facts)) Object.defineProperty(histogram, name, { get });
  return histogram;
}
