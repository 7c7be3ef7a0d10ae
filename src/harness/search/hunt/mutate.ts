/** Variations of a plan: each makes one that is like it, and within the same budget. */
import { pickOne } from '../../../base/pick.ts';
import type { RandomStream } from '../../../host/random.ts';
import type { BaseFault } from '../../faults/fields.ts';
import { isOfTrigger } from '../../faults/targets/single.ts';
import type { BaseTrigger } from '../../faults/trigger.ts';
import type { BasePlan } from '../../scenario/plan.ts';

type Variation = (
  plan: BasePlan,
  other: BasePlan,
  random: RandomStream,
  eventsNear: EventsNear,
) => readonly BaseFault[];

/** The events that may replace a fault's trigger, or become its first. */
export type EventsNear = (trigger: BaseTrigger | undefined) => readonly string[];

/** Moves a fault by up to so much; half of the moves are small. */
const farMs = 10_000;
const nearMs = 200;
/** Later occurrences of a rare event seldom come before the chaos phase ends. */
const mostNth = 3;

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
  /** Gives one fault a trigger, so that it comes soon after an event. */
  ({ faults }, _, random, eventsNear) =>
    changeOne(faults, random, (fault) => {
      const afterMs = random.int(pickOne([2, 20, 500], random));
      const near = eventsNear(fault.when);
      if (near.length === 0) return fault;
      const when = { event: pickOne(near, random), nth: 1 + random.int(mostNth), afterMs };
      return { ...fault, when };
    }),
  /** Repeats one a little later. */
  ({ faults }, _, random) => {
    if (faults.length === 0) return faults;
    const again = pickOne(faults, random);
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
      const { target, needs } = pickOne(same, random);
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

/** `other` has the same configuration: what it generates within its budget is within this one's. */
export function varyFaults(
  plan: BasePlan,
  other: BasePlan,
  random: RandomStream,
  eventsNear: EventsNear,
): BaseFault[] {
  let { faults } = plan;
  const times = 1 + random.int(3);
  for (let i = 0; i < times; i++)
    faults = [
      ...pickOne(variations, random)({ ...plan, faults: [...faults] }, other, random, eventsNear),
    ];
  const most = Math.max(mostFaults, plan.faults.length);
  return thinned(faults, most, random).sort((a, b) => a.atMs - b.atMs);
}

/** So many at most. Any may go: a plan may have been kept for its last ones, or for new ones. */
function thinned(faults: readonly BaseFault[], most: number, random: RandomStream): BaseFault[] {
  const left = [...faults];
  while (left.length > most) left.splice(random.int(left.length), 1);
  return left;
}

function changeOne(
  faults: readonly BaseFault[],
  random: RandomStream,
  change: (fault: BaseFault) => BaseFault,
): readonly BaseFault[] {
  if (faults.length === 0) return faults;
  const chosen = random.int(faults.length);
  return faults.map((fault, index) => (index === chosen ? change(fault) : fault));
}
