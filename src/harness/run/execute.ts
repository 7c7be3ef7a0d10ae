/** Runs a trial to its verdict. The outcome depends only on the scenario, the seed and the plan. */

import type { Micros } from '../../base/ids.ts';
import { atRisk, countRisksIn } from '../../base/mark.ts';
import { microsToMs } from '../../base/time.ts';
import type { DigestRecording } from '../../sim/trace.ts';
import type { BaseViolation } from '../check/check.ts';
import { unhandledException } from '../check/properties.ts';
import type { BasePlan } from '../scenario/plan.ts';
import { Inconclusive } from '../system.ts';
import { generalGaps } from './gaps.ts';
import { runPhases } from './phases.ts';
import type { BaseResult, BaseViolationReport, Gap } from './result.ts';
import { EndedEarly, type Trial } from './trial.ts';
import { type Facts, verdictOf } from './verdict.ts';

export interface BaseOutcome {
  readonly result: BaseResult;
  readonly plan: BasePlan;
  readonly digests: DigestRecording | null;
  /** Virtual time at which chaos began; −1 if it never did. */
  readonly chaosUs: Micros;
  /** The exception that ended the trial, or else one that a check threw; null if there is none. */
  readonly thrown: Error | null;
}

/** A trial that has run, and has no verdict yet. */
export interface Finished {
  readonly trial: Trial;
  readonly facts: Facts;
  readonly measured: Omit<BaseResult, 'verdict' | 'reason' | 'violations' | 'expected'>;
}

export const execute = async (trial: Trial): Promise<BaseOutcome> =>
  decide(await finish(trial), generalGaps(trial));

export async function finish(trial: Trial): Promise<Finished> {
  const endCount = trial.options.coverage?.begin();
  try {
    trial.running.listen?.();
    return gather(trial, await whyUnfinished(trial));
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

function gather(trial: Trial, unfinished: string | null): Finished {
  const { scenario, seed, world, checks, running } = trial;
  const faults = trial.faultReports();
  if (faults.some(({ tookEffect }) => tookEffect)) atRisk(unhandledException);
  if (world.failure === null && !trial.canStop) checks.finish();
  trial.options.coverage?.faults(faults, running.faults);
  trial.options.coverage?.points(world.points.held);
  const { exercised, anomalies } = checks.ledger;
  trial.options.coverage?.properties(exercised);
  const { violations, failedChecks } = checks;
  const { operations, whyUnchecked, extra } = running.summarize();
  const ended = world.failure && 'an exception ended the trial before its final checks';
  return {
    trial,
    facts: {
      violations: [...violations],
      failedChecks,
      unfinished,
      unchecked: ended ?? whyUnchecked,
    },
    measured: {
      scenario: scenario.name,
      seed,
      digest: world.digest,
      virtualMs: microsToMs(world.now),
      events: world.events,
      operations,
      faults,
      points: Object.fromEntries(world.points.held),
      exercised,
      anomalies,
      ...(failedChecks.length === 0 ? {} : { failedChecks }),
      ...extra,
    },
  };
}

/** Pass `gaps` only for the reported trial, so that `complete` does not affect its controls. */
export function decide({ trial, facts, measured }: Finished, gaps?: readonly Gap[]): BaseOutcome {
  const { system, world, checks, running } = trial;
  const { breaks, mayBreak, acceptGaps } = trial.scenario;
  const complete = gaps && (trial.options.complete ?? trial.scenario.complete ?? true);
  const { isStrict, doubted } = running;
  const expectations = {
    breaks,
    mayBreak,
    isStrict,
    doubted,
    complete,
    acceptGaps,
  };
  const { verdict, reason, violations, suspicions, excused, needsStrict, ...completeness } =
    verdictOf({ ...facts, gaps }, expectations);
  /** That of a custom property includes its messages. */
  const reportOf = (violation: BaseViolation): BaseViolationReport => {
    const { property, definition, about, subject, atUs, evidence, brokeWith } = violation;
    const { knownFinding } = violation;
    const facts = { property, about, subject, at: microsToMs(atUs), evidence, brokeWith };
    const report = knownFinding === undefined ? facts : { ...facts, knownFinding };
    if (system.builtInProperties.includes(property) && !system.isOwn?.(trial.scenario, definition))
      return report;
    const words = { sentence: definition.sentence, said: definition.say(about as never) };
    return { ...report, words };
  };
  const { scenario, seed, anomalies = [], ...rest } = measured;
  return {
    plan: trial.plan,
    digests: trial.digests,
    chaosUs: trial.times.chaosUs,
    thrown: world.failure ?? (checks.firstError instanceof Error ? checks.firstError : null),
    result: {
      scenario,
      seed,
      verdict,
      reason,
      ...rest,
      violations: violations.map(reportOf),
      ...(suspicions.length > 0 && { suspicions: suspicions.map(reportOf) }),
      ...(needsStrict && { strict: true }),
      ...completeness,
      anomalies: [...anomalies, ...excused],
      expected: breaks ?? null,
    },
  };
}
