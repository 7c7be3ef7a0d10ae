/**
 * Finds what a failure needs: the same plan with one thing changed at a time. Each fault is left
 * out, made shorter and weaker, moved to earlier and later; edges are found by halving.
 */

import { baseFields } from '../../faults/fields.ts';
import type { BasePlan } from '../../scenario/plan.ts';
import type { SettingChange } from '../rules.ts';
import type { Edge, FaultNeed, ParameterNeed, Part, SettingNeed } from './explanation.ts';

/** `impossible`: the plan cannot be run. */
export type Outcome = 'breaks' | 'holds' | 'impossible';

/** Runs a plan; several may be asked for at once. */
export type Try = (plan: BasePlan) => Promise<Outcome>;

/** A plan of more faults was not shrunk to its end. */
const mostLeftOut = 12;
/** More faults than this are only left out, each. */
const mostLookedAt = 4;
/** It is tried so much later, though the chaos of a smallest plan is over by then. */
const laterMs = 30_000;
/** An edge is found when its sides are this near, or within a fiftieth. */
const nearMs = 20;

type Fault = BasePlan['faults'][number];

/** Thrown by a `Try` when the time budget is used up. */
export class OutOfTime extends Error {}

/** Called with each part of the analysis that was cut short. */
export type OnUnfinished = (part: Part) => void;

/** The result of `work`, or null if time ran out. */
export async function inTime<T>(
  work: Promise<T>,
  part: Part,
  onUnfinished: OnUnfinished,
): Promise<T | null> {
  try {
    return await work;
  } catch (error) {
    if (!(error instanceof OutOfTime)) throw error;
    onUnfinished(part);
    return null;
  }
}

/**
 * Null where there are too many. The `durationMs` of a kind in `waitingKinds` only limits its wait
 * for a moment to act, so it is not varied.
 */
export const needsOf = async (
  plan: BasePlan,
  run: Try,
  onUnfinished: OnUnfinished = () => {},
  waitingKinds: readonly string[] = [],
): Promise<FaultNeed[] | null> =>
  plan.faults.length > mostLeftOut
    ? null
    : Promise.all(
        plan.faults.map(({ kind }, at) =>
          needOf(plan, at, run, onUnfinished, waitingKinds.includes(kind)),
        ),
      );

/** Tries each change of a setting. */
export async function settingsOf(
  changes: readonly SettingChange[],
  run: Try,
  onUnfinished: OnUnfinished = () => {},
): Promise<SettingNeed[]> {
  const tried = await Promise.all(
    changes.map(async ({ plan: changed, ...what }) => {
      const outcome = await inTime(run(changed), 'settings', onUnfinished);
      if (outcome === null || outcome === 'impossible') return [];
      return [{ ...what, holds: outcome === 'holds' }];
    }),
  );
  return tried.flat();
}

async function needOf(
  plan: BasePlan,
  at: number,
  run: Try,
  onUnfinished: OnUnfinished,
  waits: boolean,
): Promise<FaultNeed> {
  const { kind, target, atMs, durationMs, when } = plan.faults[at]!;
  const without = { ...plan, faults: plan.faults.filter((_, other) => other !== at) };
  const outcome = await inTime(run(without), 'faults', onUnfinished);
  const isNeeded = outcome === null ? null : outcome === 'holds';
  const none = { isMoved: false, lasting: null, earliest: null, latest: null, parameters: [] };
  const found = { kind, target, atMs, durationMs, isNeeded, ...none };
  if (isNeeded !== true || plan.faults.length > mostLookedAt) return found;
  const breaksWith = async (change: Partial<Fault>): Promise<boolean> =>
    (await run(withFault(plan, at, change))) !== 'holds';
  const limit = <T>(work: Promise<T>): Promise<T | null> => inTime(work, 'limits', onUnfinished);
  const moved = (ms: number): Promise<boolean> => breaksWith({ atMs: ms });
  const latestMs = Math.max(atMs + laterMs, (plan.phases?.chaosMs ?? 0) - durationMs);
  const [parameters, lasting, times] = await Promise.all([
    limit(parametersOf(plan, at, run)),
    waits ? null : limit(edge(durationMs, 1, (ms) => breaksWith({ durationMs: ms }))),
    when === undefined
      ? limit(Promise.all([edge(atMs, 0, moved), edge(atMs, latestMs, moved)]))
      : null,
  ]);
  const [earliest, latest] = times ?? [null, null];
  const isMoved = times !== null;
  return { ...found, isMoved, lasting, earliest, latest, parameters: parameters ?? [] };
}

/** Halves each number that the kind has of its own, until the promise is kept. */
async function parametersOf(plan: BasePlan, at: number, run: Try): Promise<ParameterNeed[]> {
  const own = Object.entries(plan.faults[at]!).filter(([name]) => !(name in baseFields));
  const needs = own.map(async ([name, value]): Promise<ParameterNeed[]> => {
    if (typeof value !== 'number') return [];
    const tried = (less: number): Promise<Outcome> => run(withFault(plan, at, { [name]: less }));
    let breaks = value;
    for (;;) {
      const half = Math.trunc(breaks / 2);
      const outcome = half === 0 ? 'impossible' : await tried(half);
      if (outcome === 'impossible') return [];
      if (outcome === 'holds') return [{ name, ...(await between(half, breaks, tried)) }];
      breaks = half;
    }
  });
  return (await Promise.all(needs)).flat();
}

async function between(
  less: number,
  more: number,
  tried: (value: number) => Promise<Outcome>,
): Promise<Pick<ParameterNeed, 'breaks' | 'holds'>> {
  let [holds, breaks] = [less, more];
  while (Math.abs(breaks - holds) > Math.max(1, Math.abs(breaks) / 20)) {
    const middle = Math.trunc((holds + breaks) / 2);
    if ((await tried(middle)) === 'holds') holds = middle;
    else breaks = middle;
  }
  return { breaks, holds };
}

const withFault = (plan: BasePlan, at: number, change: Partial<Fault>): BasePlan => ({
  ...plan,
  faults: plan.faults.map((fault, other) =>
    other === at ? ({ ...fault, ...change } as Fault) : fault,
  ),
});

/** Where it stops to break on the way to `far`; null where it breaks there too. */
async function edge(
  nowMs: number,
  farMs: number,
  breaks: (ms: number) => Promise<boolean>,
): Promise<Edge | null> {
  if (nowMs === farMs || (await breaks(farMs))) return null;
  let [breaksMs, holdsMs] = [nowMs, farMs];
  while (Math.abs(breaksMs - holdsMs) > Math.max(nearMs, breaksMs / 50)) {
    const middle = Math.round((breaksMs + holdsMs) / 2);
    if (await breaks(middle)) breaksMs = middle;
    else holdsMs = middle;
  }
  return { breaksMs, holdsMs };
}
