/** Runs a trial to its verdict. The outcome depends only on the scenario, the seed and the plan. */

import type { Micros } from '../../base/ids.ts';
import { atRisk, countRisksIn } from '../../base/mark.ts';
import { microsToMs } from '../../base/time.ts';
import type { DigestRecording } from '../../sim/trace.ts';
import { unhandledException } from '../check/properties.ts';
import type { BasePlan } from '../scenario/plan.ts';
import { Inconclusive } from '../system.ts';
import { runPhases } from './phases.ts';
import type { BaseResult } from './result.ts';
import { describeFailedCheck } from './result.ts';
import { EndedEarly, type Trial } from './trial.ts';
import { verdictOf } from './verdict.ts';
import { reportOf } from './violation-report.ts';

export interface BaseOutcome {
  readonly result: BaseResult;
  readonly plan: BasePlan;
  readonly digests: DigestRecording | null;
  /** Virtual time at which chaos began; −1 if it never did. */
  readonly chaosUs: Micros;
  /** The exception that ended the trial, or else one that a check threw; null if there is none. */
  readonly thrown: Error | null;
}

export async function execute(trial: Trial): Promise<BaseOutcome> {
  const endCount = trial.options.coverage?.begin();
  try {
    trial.running.listen?.();
    return conclude(trial, await whyUnfinished(trial));
  } finally {
    endCount?.();
    countRisksIn(null);
  }
}

async function whyUnfinished(trial: Trial): Promise<string | null> {
  try {
    await runPhases(trial);
    return null;
  } catch (error) {
    if (error instanceof Inconclusive) return error.message;
    if (error instanceof EndedEarly) return null;
    throw error;
  }
}

function conclude(trial: Trial, unfinished: string | null): BaseOutcome {
  const { system, scenario, seed, world, checks, running } = trial;
  const faults = trial.faultReports();
  if (faults.some(({ tookEffect }) => tookEffect)) atRisk(unhandledException);
  if (world.failure === null && !trial.canStop) checks.finish();
  trial.options.coverage?.faults(faults, running.faults);
  trial.options.coverage?.points(world.points.held);
  const { exercised, anomalies } = checks.ledger;
  trial.options.coverage?.properties(exercised);
  const { violations, failedChecks, firstError } = checks;
  const { operations, whyUnchecked, extra } = running.summarize();
  const labelOf = system.labelOf ?? String;
  const failures = failedChecks.map((one) => describeFailedCheck(one, labelOf));
  const reason = unfinished ?? (failures.join('; ') || null);
  const { breaks: expected = null, mayBreak } = scenario;
  return {
    plan: trial.plan,
    digests: trial.digests,
    chaosUs: trial.times.chaosUs,
    thrown: world.failure ?? (firstError instanceof Error ? firstError : null),
    result: {
      scenario: scenario.name,
      seed,
      ...verdictOf({ violations, expected, mayBreak, reason, whyUnchecked, labelOf }),
      digest: world.digest,
      virtualMs: microsToMs(world.now),
      events: world.events,
      operations,
      faults,
      points: Object.fromEntries(world.points.held),
      violations: violations.map((violation) => reportOf(violation, trial)),
      exercised,
      anomalies,
      ...(failedChecks.length === 0 ? {} : { failedChecks }),
      ...extra,
      expected,
    },
  };
}
