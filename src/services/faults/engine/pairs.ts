/** Carries out the faults that come in pairs, on one process. */

import { msToMicros } from '../../../base/time.ts';
import type { HeldWrite } from './held-write.ts';
import { type Due, kill, type ProcessParts } from './process-parts.ts';

const downMs = 500;
/**
 * The most that a hold is extended. The hold restarts whenever another write overtakes the held
 * write, because a later record can move the next commit past the held record.
 */
const overtakesWithinMs = 15_000;

/** Starts the first fault, and schedules the second. */
export function beginPair(
  parts: ProcessParts,
  due: Due,
  write: HeldWrite,
  rebalance: () => void,
): void {
  const { points, machine, watched, hasPromised, now } = parts;
  const [{ armed, forMs, begin }, sinceUs] = [due, now()];
  const mostMs = forMs + (write.isDelayed ? overtakesWithinMs : 0);
  begin(write.isDelayed ? 'late-request' : 'repeated-error', machine, mostMs + write.afterMs);
  const hasHadTurn = (): boolean =>
    now() - sinceUs >= msToMicros(mostMs) ||
    now() - Math.max(sinceUs, write.overtakenUs) >= msToMicros(forMs);
  const isTime = (): boolean => watched.end !== null || hasHadTurn() || hasPromised(sinceUs);
  points.when(armed, isTime, () => {
    if (watched.end !== null || points.isCutOff) return armed.end();
    points.after(write.afterMs, () => armed.end());
    if (write.second === 'rebalance') return rebalance();
    // Stories show the second fault and are matched to faults by time, so record its time.
    armed.actedUs = now();
    if (write.second === 'crash') return kill(parts, due);
    begin('restart');
    points.endWhen(armed, () => watched.end !== null);
    machine.stop();
  });
}

export function crashTwice(parts: ProcessParts, due: Due): void {
  const { points, machine, supervisor, now } = parts;
  const { armed, begin } = due;
  if (armed.actedOn === null) {
    begin('crash');
    supervisor.hold(machine);
    points.after(downMs, () => supervisor.release(machine));
    machine.crash();
  } else if (points.isCutOff) armed.end();
  else if (armed.actedOn === machine.name) {
    armed.actedUs = now();
    points.after(downMs, () => armed.end());
    kill(parts, due);
  }
}
