/** Finds which faults and settings a failure depends on, and when it became inevitable. */
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import type { BasePlan } from '../../harness/scenario/plan.ts';
import type { Explanation, Futures, Part } from '../../harness/search/explain/explanation.ts';
import {
  inTime,
  needsOf,
  type Outcome,
  settingsOf,
  type Try,
} from '../../harness/search/explain/needs.ts';
import { faultKinds, serviceFaultKinds } from '../../trial/faults/registry.ts';
import type { TrialResult } from '../../trial/run/result.ts';
import { UsageError } from '../exit.ts';
import { searchRulesOf } from '../systems.ts';
import type { TrialRequest, TrialRunner } from '../trial/request.ts';

const waitingKinds = [...faultKinds, ...serviceFaultKinds]
  .filter(({ waits }) => waits)
  .map(({ name }) => name);

export interface Subject extends Pick<TrialRequest, 'scenario' | 'seed' | 'bug' | 'options'> {
  readonly plan: BasePlan;
  /** The property that the failure violates. */
  readonly property: string;
  /** Whether the scenario has `breaks`. */
  readonly isExpected: boolean;
}

export interface Asked {
  /** From which moments futures are tried, and how many from each. */
  readonly momentsUs: readonly number[];
  readonly futures: number;
  /** Whether a fault affected a broker or controller. */
  readonly hitsNodes: boolean;
  onStep(step: string): void;
}

/** Returns what is known when the workers run out of time. */
export async function explainFailure(
  runner: TrialRunner,
  subject: Subject,
  { momentsUs, futures, hitsNodes, onStep }: Asked,
): Promise<Required<Explanation>> {
  let runs = 0;
  const vary = async (change: Partial<Subject>): Promise<Outcome> => {
    const outcome = await outcomeOf(runner, { ...subject, ...change });
    runs++;
    return outcome;
  };
  const unfinished = new Set<Part>();
  const cutShort = (part: Part): void => void unfinished.add(part);
  const run: Try = (plan) => vary({ plan });
  onStep('varying faults and settings');
  const [faults, settings] = await Promise.all([
    needsOf(subject.plan, run, cutShort, waitingKinds),
    settingsOf(searchRulesOf(subject.plan).saferSettings(subject.plan, hitsNodes), run, cutShort),
  ]);
  const from = (atUs: number): Promise<Futures | null> =>
    inTime(futuresFrom(vary, atUs, futures), 'futures', cutShort);
  // Without faults, none can end earlier.
  const isAsked = futures > 0 && subject.plan.faults.length > 0;
  if (isAsked && unfinished.size === 0) onStep('finding when the failure became inevitable');
  const tried = isAsked ? await Promise.all(momentsUs.map(from)) : [];
  const curve = tried.filter((one) => one !== null);
  for (let i = 0; i < mostHalvings; i++) {
    const middleUs = middleOfStep(curve);
    const middle = middleUs === null ? null : await from(middleUs);
    if (middle === null) break;
    curve.push(middle);
    curve.sort((a, b) => a.atUs - b.atUs);
  }
  return { faults, settings, futures: curve, runs, unfinished: [...unfinished] };
}

/** The step of the curve is looked at more closely so many times, unless it is this short. */
const mostHalvings = 3;
const shortestStepUs = 200_000;

/** Halfway between the last moment that could be helped and the next one; null where none is. */
export function middleOfStep(curve: readonly Futures[]): number | null {
  const last = curve.findLastIndex(({ broke, of }) => broke < of);
  const [before, after] = [curve[last], curve[last + 1]];
  if (before === undefined || after === undefined) return null;
  const stepUs = after.atUs - before.atUs;
  return stepUs < shortestStepUs ? null : Math.round(before.atUs + stepUs / 2);
}

async function futuresFrom(
  vary: (change: Partial<Subject>) => Promise<Outcome>,
  atUs: number,
  count: number,
): Promise<Futures> {
  const outcomes = await Promise.all(
    Array.from({ length: count }, (_, at) =>
      vary({ options: { future: { fromUs: atUs, seed: `future ${at + 1}` } } }),
    ),
  );
  return { atUs, broke: outcomes.filter((one) => one === 'breaks').length, of: count };
}

/** A lost write violates either of these, depending on what was read after it. */
const losses = ['lost-write', 'acked-not-lost'];

/** Whether the property is still violated. */
export async function outcomeOf(
  runner: TrialRunner,
  { property, isExpected, ...request }: Subject,
): Promise<Outcome> {
  const alike = losses.includes(property) ? losses : [property];
  try {
    // Without a guarantee, only the property in `breaks` is checked, so each gets a trial.
    for (const breaks of isExpected ? alike : [undefined]) {
      const { record } = await runner.run({ ...request, breaks });
      if (record.violations.some((one) => alike.includes(one.property))) return 'breaks';
      // The check that would have reported it may be the one that threw.
      if (record.failedChecks !== undefined) return 'impossible';
    }
    return 'holds';
  } catch (error) {
    if (error instanceof UsageError || error instanceof InvalidInputError) return 'impossible';
    throw error;
  }
}

/** Whether a fault affected a broker or controller. A user's machine cannot have such a name. */
export const hitsNodes = ({ faults }: TrialResult): boolean =>
  faults.some(({ affected }) => affected.some(({ machine }) => /^[bk]\d+$/.test(machine)));

/** In real time, a failure can stay away by chance, and that would look like a cause. */
export const needsExactReplays =
  'explain compares exact replays, which a trial in real time does not have: use replay --logs';
