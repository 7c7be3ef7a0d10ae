/**
 * Generated faults last about as long as a fail-over. What waits for longer (requests, deliveries,
 * transactions, retention) is put at risk only by a machine that stays away.
 */
import { pickOne } from '../../../base/pick.ts';
import type { RandomStream } from '../../../host/random.ts';
import type { Fault } from '../../faults/registry.ts';

const shortestMs = 10_000;
const longestMs = 40_000;

export const isLongOutage = ({ durationMs }: Fault): boolean => durationMs >= shortestMs;

/** In one seed of two, one of the faults that `isOutage` takes lasts long, within chaos. */
export function withLongOutage(
  faults: readonly Fault[],
  isOutage: (fault: Fault) => boolean,
  chaosMs: number,
  random: RandomStream,
): readonly Fault[] {
  const outages = faults.filter((fault) => isOutage(fault) && fault.atMs + shortestMs <= chaosMs);
  if (random.int(2) === 0 || outages.length === 0) return faults;
  const chosen = pickOne(outages, random);
  const generatedMs = shortestMs + random.int(longestMs - shortestMs + 1);
  const durationMs = Math.min(generatedMs, chaosMs - chosen.atMs);
  return faults.map((fault) => (fault === chosen ? { ...fault, durationMs } : fault));
}
