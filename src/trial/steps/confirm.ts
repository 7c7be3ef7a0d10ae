/**
 * Restored processes share all that their start-up has generated, such as an id, and their clock
 * jumps. That must not fail a trial. So one that does not pass with snapshots runs again with real
 * starts. If the same failure recurs, the quicker trial is reported. Otherwise the second one is,
 * with a gap: the failure may be real, and depend on timing.
 */

import type { Micros } from '../../base/ids.ts';
import { msToMicros } from '../../base/time.ts';
import { decide } from '../../harness/run/execute.ts';
import type { ServiceStep } from '../../kafka-services/steps.ts';
import { canUseSnapshots } from '../../services/commands/snapshots.ts';
import { Warnings } from '../../services/findings/warnings.ts';
import { roundingUs } from '../../services/observed/disturbance.ts';
import { type Change, rerun, type TrialStart } from '../once/rerun.ts';
import type { FinishedTrial } from '../run/experiment.ts';
import type { TrialResult, ViolationReport } from '../run/result.ts';
import type { Plan } from '../scenario/plan.ts';
import { failureOf } from '../search/shrink/signature.ts';
import { gapsOf } from './gaps.ts';

/** Added to the time of a fault, which comes at about the same time or earlier with real starts. */
const marginUs = 1_000_000;

export async function withRealStarts(trial: TrialStart): Promise<FinishedTrial> {
  const { scenario, seed, options, run } = trial;
  const { trace, hand, plan, isRealTime } = options;
  const mayUse =
    !isRealTime &&
    ((plan as Plan | undefined)?.snapshots ?? scenario.snapshots) !== false &&
    Object.values(scenario.machines).some(canUseSnapshots);
  // A plan is replayed as it is. A trace must see only the run that counts.
  if (!mayUse || hand || (trace && (plan ?? scenario.plan))) return run(scenario, seed, options);
  const unwatched = { ...trial, options: { ...options, trace: null } };
  const done = await decided(unwatched);
  if (!trace) return done;
  const again = await rerun(trial, { options: { plan: done.experiment.plan, coverage: null } });
  if (again instanceof Error) throw again;
  return { ...again, measured: { ...again.measured, warnings: done.measured.warnings ?? [] } };
}

async function decided(trial: TrialStart): Promise<FinishedTrial> {
  const { scenario, seed, options, run } = trial;
  const first = await run(scenario, seed, options);
  if (!first.measured.snapshots) return first;
  const { verdict, violations } = decide(first, gapsOf(first)).result;
  if (verdict === 'pass' && violations.length === 0) return first;
  const resultOf = (done: FinishedTrial): TrialResult =>
    options.withStories?.(done) ?? (decide(done).result as TrialResult);
  const told = resultOf(first);
  const failure = failureOf(told, scenario.mayBreak);
  if (failure && options.isConfirmed?.(told)) return first;
  const real = (more: Change['options']): Promise<FinishedTrial | Error> => {
    const plan = { ...first.experiment.plan, snapshots: false };
    const purpose = 'the confirmation with real starts';
    return rerun(trial, { options: { purpose, plan, coverage: null, ...more } });
  };
  const recursIn = (other: FinishedTrial | Error): boolean =>
    failure !== null && !(other instanceof Error) && recurs(told, failure, resultOf(other));
  // Each later fault may cost a start, so the first attempt ends with the story's last fault.
  const cutUs = ((failure && lastFaultUs(failure)) ?? Infinity) + marginUs;
  const cuts = told.faults.some(({ at }) => msToMicros(at) > cutUs);
  if (cuts && recursIn(await real({ noFaultFromUs: cutUs, endsFaultsEarly: true }))) return first;
  const second = await real({});
  if (second instanceof Error) throw second;
  if (recursIn(second)) return first;
  const other = decide(second, gapsOf(second)).result;
  const isAlike =
    other.verdict === verdict &&
    violations.every(({ property }) => other.violations.some((one) => one.property === property));
  return isAlike || violations.length === 0 ? second : withGap(second, violations[0]!.property);
}

/** Whether `other` has each violation of `result`, and fails after the same number of faults. */
function recurs(result: TrialResult, failure: ViolationReport, other: TrialResult): boolean {
  const keyOf = ({ property, about }: ViolationReport): string =>
    `${property} ${about.service} ${about.cause}`;
  const faultsBefore = ({ faults }: TrialResult, one: ViolationReport): number => {
    const untilUs = (lastFaultUs(one) ?? msToMicros(one.at)) + roundingUs;
    return faults.filter(({ at, tookEffect }) => tookEffect && msToMicros(at) <= untilUs).length;
  };
  const same = other.violations.filter((one) => keyOf(one) === keyOf(failure));
  return (
    other.verdict === result.verdict &&
    result.violations.every((one) => other.violations.map(keyOf).includes(keyOf(one))) &&
    same.some((one) => faultsBefore(other, one) === faultsBefore(result, failure))
  );
}

const lastFaultUs = ({ evidence }: ViolationReport): Micros | undefined =>
  (evidence as readonly ServiceStep[]).findLast(({ did }) => /^(fault|killed|sigterm)$/.test(did))
    ?.atUs;

function withGap(done: FinishedTrial, property: string): FinishedTrial {
  const added = new Warnings();
  const message = `with snapshots, the trial violated ${property}, and with real starts it did not. To see that run, replay this plan with snapshots: true`;
  added.add('snapshots-differed', 'snapshots', message);
  const warnings = [...added.all, ...(done.measured.warnings ?? [])];
  return { ...done, measured: { ...done.measured, warnings } };
}
