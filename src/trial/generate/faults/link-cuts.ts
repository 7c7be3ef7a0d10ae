/** A link that is already cut carries no traffic, so a second cut of it has no effect. */

import type { Cast } from '../../../kafka-suite/faults/targets/target.ts';
import type { Fault } from '../../faults/registry.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { concernsNodes } from '../../scenario/survives.ts';
import { awaitsSuccessor } from './triggers.ts';
import type { Wave } from './waves.ts';

const cuts = new Set(['split', 'bridge', 'majority-ring', 'swizzle', 'clog']);
const gapMs = 100;
const mostOverlapping = 2;

export const cutsLinks = (fault: Fault): boolean => 'from' in fault || cuts.has(fault.kind);

/** A cut between nodes meets a follower's fetch within this time. */
export const shortestCutMs = ({ cluster }: Scenario): number =>
  (cluster.settings.replicaFetchWaitMaxMs ?? 500) + 250;

/** Some cuts between nodes stay among the outages. The others go first, briefly and in turn. */
export function spaceCuts(
  faults: readonly Fault[],
  { startMs, outagesMs }: Wave,
  scenario: Scenario,
  cast: Cast,
): Fault[] {
  const all = faults.filter(
    (one) => cutsLinks(one) && !one.when && concernsNodes(cast, one.target),
  );
  const movable = all.filter((cut) => !faults.some((next) => awaitsSuccessor(next, cut)));
  const moved = movable.slice(movable.length === all.length ? mostOverlapping : 1);
  const durationMs = shortestCutMs(scenario);
  const firstMs = Math.max(startMs, outagesMs - moved.length * (durationMs + gapMs));
  return faults.map((fault, index) => {
    const turn = moved.indexOf(fault);
    if (turn < 0) return fault;
    // An echo no longer follows the fault that it repeats, so it names that fault's target.
    const { target } =
      faults
        .slice(0, index + 1)
        .findLast(
          (one) => one.kind === fault.kind && !one.when && one.target !== 'previous target',
        ) ?? fault;
    return { ...fault, target, atMs: firstMs + turn * (durationMs + gapMs), durationMs };
  });
}
