/**
 * Many faults that each seem to matter often do so by chance alone: without one of them all else
 * takes another course. So a few neighbours are tried alone, moved to the start, where a trial is
 * short, and under many chances.
 */

import type { BaseFault } from '../../faults/fields.ts';
import { isOfTrigger } from '../../faults/targets/single.ts';
import type { BasePlan } from '../../scenario/plan.ts';
import type { Failing, Pass } from './attempts.ts';
import { activitiesOf, limpOf } from './lists.ts';

/** Of so few each is left out by itself. */
const few = 3;
/** Since chaos began. */
const startMs = 500;
/** What clients began so long before the first of them, or after the last, may belong to them. */
const aroundMs = 2_000;

/** The last ones before the failure: few plans, of which one mostly does it. */
export const lastAlone: Pass = async (failing, attempts) => {
  const blows = blowsOf(failing);
  if (blows.length <= few) return failing;
  const sizes = [3, 6, 12, 24].filter((size) => size < blows.length);
  const parts = sizes.map((size) => blows.slice(-size));
  return (await attempts.first(underChances(failing.plan, parts, 4))) ?? failing;
};

/** So many together, at most. */
const sizes = [12, 6, 3, 2];
/** For each size. */
const trials = 24;

/** Any of them. */
export const neighboursAlone: Pass = async (failing, attempts) => {
  const blows = blowsOf(failing);
  if (blows.length <= few) return failing;
  for (const size of sizes) {
    if (size >= blows.length) continue;
    const parts = neighbours(blows, size).slice(0, trials);
    const chances = Math.ceil(trials / parts.length);
    const found = await attempts.first(underChances(failing.plan, parts, chances));
    if (found !== null) return neighboursAlone(found, attempts);
  }
  return failing;
};

/** A fault that hit, said in two ways that need no fault before it. */
interface Blow {
  /** At the time and on the machine that came of its trigger. */
  readonly timed: BaseFault;
  /** Upon the first such sight from shortly before: another chance moves that. */
  readonly waiting: BaseFault;
}

function blowsOf({ plan, result, chaosAtMs, brokeAtMs }: Failing): Blow[] {
  // A fault that takes turns has a report for each, but is one fault of the plan.
  return result.faults
    .filter(({ id }, at, all) => all.findIndex((one) => one.id === id) === at)
    .filter(({ at, affected }) => affected.length > 0 && at - chaosAtMs <= brokeAtMs)
    .map(({ id, at, affected: [first] }) => {
      const { when, ...fault } = plan.faults[id]!;
      if (when === undefined) return { timed: fault, waiting: fault } as Blow;
      const atMs = Math.round(at - chaosAtMs);
      const target = isOfTrigger(fault.target) ? first!.machine : fault.target;
      const fromMs = atMs - when.afterMs - startMs;
      const waits = fromMs <= fault.atMs ? { when } : { atMs: fromMs, when: { ...when, nth: 1 } };
      return { timed: { ...fault, target, atMs }, waiting: { ...fault, ...waits } } as Blow;
    })
    .sort((a, b) => a.timed.atMs - b.timed.atMs);
}

/** In time, the last first. Each two are together somewhere. */
function neighbours(blows: readonly Blow[], size: number): Blow[][] {
  const parts: Blow[][] = [];
  for (let end = blows.length; end > 1; end -= Math.ceil(size / 2))
    parts.push(blows.slice(Math.max(0, end - size), end));
  return parts;
}

const underChances = (plan: BasePlan, parts: readonly Blow[][], chances: number): BasePlan[] =>
  Array.from({ length: chances }, (_, nth) =>
    parts.map((part) => {
      const faults = part.map(({ timed, waiting }) => (nth % 2 === 0 ? timed : waiting));
      return { ...alone(plan, faults), chance: String(nth + 1) };
    }),
  ).flat();

function alone(plan: BasePlan, part: readonly BaseFault[]): BasePlan {
  const times = part.map(({ atMs }) => atMs);
  const [firstMs, lastMs] = [Math.min(...times), Math.max(...times) + aroundMs];
  const near = activitiesOf
    .read(plan)
    .filter(({ atMs }) => atMs >= firstMs - aroundMs && atMs <= lastMs);
  const earlierMs = Math.max(0, Math.min(firstMs, near[0]?.atMs ?? firstMs) - startMs);
  const earlier = <T extends { atMs: number }>(one: T): T => ({
    ...one,
    atMs: one.atMs - earlierMs,
  });
  const phases = plan.phases && { ...plan.phases, chaosMs: lastMs - earlierMs };
  const moved = { ...plan, ...(phases && { phases }), faults: part.map(earlier) };
  return limpOf.write(activitiesOf.write(moved, near.map(earlier)), []);
}
