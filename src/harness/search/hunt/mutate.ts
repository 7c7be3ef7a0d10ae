/** Variations of a plan: each makes one that is like it, and within the same budget. */
import { drawOne } from '../../../base/draw.ts';
import type { RandomStream } from '../../../host/random.ts';
import type { Plan } from '../../../kafka-suite/config/plan.ts';
import type { Fault } from '../../../kafka-suite/faults/registry.ts';
import { sightOf, sightsOf } from '../../../kafka-suite/faults/sights.ts';
import { redrawPoints } from '../../../kafka-suite/generate/points.ts';
import { varyActivities } from '../../../kafka-suite/search/vary-activities.ts';
import { isOfTrigger } from '../../faults/targets/single.ts';

type Variation = (plan: Plan, other: Plan, random: RandomStream) => readonly Fault[];

/** Moves a fault by up to so much; half of the moves are small. */
const farMs = 10_000;
const nearMs = 200;

const variations: readonly Variation[] = [
  /** Moves one. */
  ({ faults }, _, random) =>
    changeOne(faults, random, (fault) => {
      const reach = random.int(2) === 0 ? nearMs : farMs;
      const atMs = Math.max(0, fault.atMs + random.int(2 * reach + 1) - reach);
      return { ...fault, atMs };
    }),
  /** Shortens or lengthens one. */
  ({ faults }, _, random) =>
    changeOne(faults, random, (fault) => {
      const durationMs = Math.floor((fault.durationMs * (1 + random.int(200))) / 100);
      return { ...fault, durationMs };
    }),
  /** Has one strike upon a sight, soon after it. */
  ({ faults }, _, random) =>
    changeOne(faults, random, (fault) => {
      const afterMs = random.int(drawOne([2, 20, 500], random));
      const near =
        fault.when === undefined
          ? sightsOf('partitions', 'nodes')
          : sightsOf(sightOf(fault.when.seen).field);
      const when = { seen: drawOne(near, random), nth: 1 + random.int(8), afterMs };
      return { ...fault, when };
    }),
  /** Repeats one a little later. */
  ({ faults }, _, random) => {
    if (faults.length === 0) return faults;
    const again = drawOne(faults, random);
    return [...faults, { ...again, atMs: again.atMs + random.int(5_000) }];
  },
  /** Gives one the target of another of the same kind, and what that needs. */
  ({ faults }, { faults: others }, random) =>
    changeOne(faults, random, (fault) => {
      // Who waits for nothing sees nobody.
      const sees = fault.when !== undefined;
      const same = others.filter(
        ({ kind, target }) => kind === fault.kind && (sees || !isOfTrigger(target)),
      );
      if (same.length === 0) return fault;
      const { target, needs } = drawOne(same, random);
      return { ...fault, target, needs };
    }),
  /** Takes some of another plan's too. */
  ({ faults }, { faults: others }, random) => [
    ...faults,
    ...others.filter(() => random.int(3) === 0),
  ],
  /** Leaves some out. */
  ({ faults }, _, random) => faults.filter(() => random.int(4) > 0),
  /** Leaves all as it is: another seed of the world alone. */
  ({ faults }) => faults,
];

/** No plan grows beyond this; one that has more keeps as many. */
const mostFaults = 60;

/** One in so many variations draws the delay points anew. */
const onePointsIn = 4;

/** And one in so many what clients do. */
const oneActivitiesIn = 3;

/** `other` has the same configuration: what it draws within its budget is within this one's. */
export function vary(plan: Plan, other: Plan, random: RandomStream): Plan {
  let { faults } = plan;
  const times = 1 + random.int(3);
  for (let i = 0; i < times; i++)
    faults = [...drawOne(variations, random)({ ...plan, faults: [...faults] }, other, random)];
  const most = Math.max(mostFaults, plan.faults.length);
  const kept = thinned(faults, most, random).sort((a, b) => a.atMs - b.atMs);
  const isRedrawn = random.int(onePointsIn) === 0;
  const points = isRedrawn ? redrawPoints(plan.points, plan.workload, random) : plan.points;
  const varied: Plan = { ...plan, faults: kept, ...(points === undefined ? {} : { points }) };
  const { activities, phases } = plan;
  const varies = activities !== undefined && random.int(oneActivitiesIn) === 0;
  if (!varies) return varied;
  return { ...varied, activities: varyActivities(activities, phases?.chaosMs ?? 0, random) };
}

/** So many at most. Any may go: a plan may have been kept for its last ones, or for new ones. */
function thinned(faults: readonly Fault[], most: number, random: RandomStream): Fault[] {
  const left = [...faults];
  while (left.length > most) left.splice(random.int(left.length), 1);
  return left;
}

function changeOne(
  faults: readonly Fault[],
  random: RandomStream,
  change: (fault: Fault) => Fault,
): readonly Fault[] {
  if (faults.length === 0) return faults;
  const chosen = random.int(faults.length);
  return faults.map((fault, index) => (index === chosen ? change(fault) : fault));
}
