/**
 * A snapshot must never change a verdict. Its processes share all that a start-up draws, such as an
 * id, and their clock jumps. So a trial that does not pass with snapshots runs again without them.
 * If the failure recurs, the quicker trial is reported. Otherwise the one with real starts is.
 */

import { msToMicros } from '../../base/time.ts';
import { judge } from '../../harness/run/execute.ts';
import type { ServiceStep } from '../../kafka-services/steps.ts';
import { Warnings } from '../../services/checks/warnings.ts';
import { canUseSnapshots } from '../../services/commands/snapshots.ts';
import type { FinishedTrial } from '../run/experiment.ts';
import type { TrialResult } from '../run/result.ts';
import type { Plan } from '../scenario/plan.ts';
import { failureOf } from '../search/shrink/signature.ts';
import { type Change, rerun, type TrialStart } from './rerun.ts';

/** A real start takes less virtual time, so the same fault comes no later than this. */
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
  const { verdict, violations } = judge(first).result;
  if (!first.experiment.commands?.snapshots?.size) return first;
  if (verdict === 'pass' && violations.length === 0) return first;
  const told = (options.withStories?.(first) ?? judge(first).result) as TrialResult;
  if (violations.length > 0 && options.isConfirmed?.(told)) return first;
  const real = (more: Change['options']): Promise<FinishedTrial | Error> => {
    const plan = { ...first.experiment.plan, snapshots: false };
    const purpose = 'the confirmation with real starts';
    return rerun(trial, { options: { purpose, plan, coverage: null, ...more } });
  };
  const recursIn = (other: FinishedTrial | Error): boolean =>
    !(other instanceof Error) && violations.length > 0 && isAmong(first, other, verdict);
  const cutUs = cutOf(told, scenario.mayBreak);
  if (cutUs !== undefined && recursIn(await real({ noFaultFromUs: cutUs }))) return first;
  const second = await real({ isNewPlan: options.isNewPlan ?? !(options.plan ?? scenario.plan) });
  if (second instanceof Error) throw second;
  if (recursIn(second)) return first;
  return judge(second).result.verdict === verdict ? second : withNote(second, told);
}

/** Whether `other` has that verdict, and violates each property of `first` for the same service. */
function isAmong(first: FinishedTrial, other: FinishedTrial, verdict: string): boolean {
  const keysOf = ({ facts }: FinishedTrial): string[] =>
    (facts.violations ?? []).map(({ property, services }) => `${property} ${services}`);
  const found = keysOf(other);
  return (
    judge(other).result.verdict === verdict && keysOf(first).every((one) => found.includes(one))
  );
}

/** Each later fault may cost a start, so the first attempt ends with the story's last fault. */
function cutOf(told: TrialResult, mayBreak: readonly string[]): number | undefined {
  const steps = (failureOf(told, mayBreak)?.evidence ?? []) as readonly ServiceStep[];
  const last = steps.findLast(
    ({ did }) => did === 'fault' || did === 'killed' || did === 'sigterm',
  );
  const cutUs = last && last.atUs + marginUs;
  return cutUs && told.faults.some(({ at }) => msToMicros(at) > cutUs) ? cutUs : undefined;
}

function withNote(
  done: FinishedTrial,
  { violations: [first], reason }: TrialResult,
): FinishedTrial {
  const added = new Warnings();
  const what = first ? `violated ${first.property}` : `was inconclusive (${reason})`;
  const message = `with snapshots, the trial ${what}. This result is from real starts. To see the other run, replay its plan with snapshots: true`;
  added.add('snapshots-differed', 'snapshots', message);
  const warnings = [...added.all, ...(done.measured.warnings ?? [])];
  return { ...done, measured: { ...done.measured, warnings } };
}
