/**
 * Finds the fault that a failure needs, if its history does not show one. A run is the same as the
 * trial until its faults are cut off, so a bisection finds the first fault after which it fails.
 */

import type { Micros } from '../base/ids.ts';
import { microsToMs, msToMicros } from '../base/time.ts';
import { type Disturbance, roundingUs } from '../services/observed/disturbance.ts';
import type { FaultReport } from '../trial/run/result.ts';
import type { Controls } from './controls.ts';

/** One control with the last fault before the violation, one without it, and five for 32 faults. */
const mostControls = 7;

/** Each fault that took effect, in order of time. The two faults of a pair count separately. */
export function faultsIn(
  reports: readonly FaultReport[],
  disturbances: readonly Disturbance[],
): Disturbance[] {
  const all = reports
    .filter(({ tookEffect }) => tookEffect)
    .flatMap(({ kind, at, beganAt = at, affected }) =>
      [...new Set([beganAt, at])].map((ms): Disturbance => {
        const fromUs = kind === 'late-start' ? 0 : msToMicros(ms);
        const machines = affected.map(({ machine }) => machine);
        const known = disturbances.findLast(
          (one) =>
            (fromUs === 0 ? one.kind === kind : microsToMs(one.fromUs) === ms) &&
            one.machines.some((name) => machines.includes(name)),
        );
        return known ?? { kind, machines, fromUs, toUs: fromUs };
      }),
    );
  return all.sort((a, b) => a.fromUs - b.fromUs);
}

/**
 * The failure occurs with all of `faults`. Returns the first fault after which it occurs, with any
 * that begin at the same time. Returns none if it needs no fault, or if the controls cannot tell.
 * `decidedUs` guides the first guess.
 */
export async function neededAmong(
  faults: readonly Disturbance[],
  decidedUs: Micros,
  controls: Pick<Controls, 'withoutFaults'>,
): Promise<Disturbance[]> {
  const times = [...new Set(faults.map(({ fromUs }) => fromUs))];
  if (times.length === 0 || (await controls.withoutFaults(0)) !== 'passes') return [];
  // It passes with the faults of the first `low` times, and fails with those of the first `high`.
  let [low, high] = [0, times.length];
  const guess = times.filter((atUs) => atUs <= decidedUs + roundingUs).length;
  for (let left = mostControls; high - low > 1; left--) {
    const count = [guess, guess - 1].find((one) => low < one && one < high) ?? (low + high) >> 1;
    const answer = left > 0 ? await controls.withoutFaults(times[count]!) : 'unknown';
    if (answer === 'unknown') return [];
    if (answer === 'recurs') high = count;
    else low = count;
  }
  return faults.filter(({ fromUs }) => fromUs === times[low]);
}
