/** Shrinks one failure: its trial, then smaller ones, then the smallest again, to confirm it. */

import type { BasePlan } from '../../harness/scenario/plan.ts';
import type { Failing, NamedPass } from '../../harness/search/shrink/attempts.ts';
import { shrink } from '../../harness/search/shrink/shrink.ts';
import type { RunRecord } from '../../trial/run/result.ts';
import { withRealStarts } from '../../trial/scenario/snapshots.ts';
import { servicePasses } from '../../trial/search/rules.ts';
import {
  breaks,
  hasLine,
  isOfFlow,
  isOfService,
  type Signature,
} from '../../trial/search/shrink/signature.ts';
import { UsageError } from '../exit.ts';
import { searchRulesOf } from '../systems.ts';
import type { TrialRunner } from '../trial/request.ts';
import { type Limits, WorkerAttempts } from './attempts.ts';
import { type Examined, examine, type Subject } from './examine.ts';
import { examineTwice } from './examine-twice.ts';
import type { Start } from './start.ts';

export interface Shrunk {
  readonly signature: Signature;
  /** As it failed at first. */
  readonly before: { readonly plan: BasePlan; readonly records: number };
  readonly plan: BasePlan;
  /** Of the smallest plan, run to its end. */
  readonly record: RunRecord;
  /** Whether that put the property at risk, by its mark. */
  readonly atRisk: boolean;
  /** Rare branches of the cluster's code that it came through until the property broke. */
  readonly marks: readonly string[];
  /** The text of its responses file. */
  readonly responses?: string | undefined;
  readonly runs: number;
  readonly wallMs: number;
  /** Runs or time were over before nothing more could be left out. */
  readonly cut: boolean;
}

/** Is told what is looked at, after each run. */
export type OnShrink = (about: string, runs: number, best: BasePlan) => void;

export interface ShrinkLimits extends Limits {
  /** When the whole shrink should have ended, by `performance.now()`. */
  readonly endMs?: number;
  /** For the failure of a service, whose trials are slow: leaves the configuration as it is. */
  readonly onlyFaults?: boolean;
  /** For any other failure: replaces the passes of its system. */
  readonly passes?: readonly NamedPass[];
  /** For slow trials: the smallest plan runs once more, and not three times. */
  readonly confirmsOnce?: boolean;
}

/** The trials that follow the time limit: an attempt that has started, and the confirmation. */
export const closingRuns = 2;

/**
 * Null where the trial breaks nothing. `known` saves running that trial again. Throws a UsageError
 * for a plan that does not fit, and the reason of `limits.interrupted`.
 */
export async function shrinkFailure(
  runner: TrialRunner,
  subject: Subject,
  limits: ShrinkLimits,
  onRun: OnShrink = () => {},
  known?: Start & { readonly record: RunRecord },
): Promise<Shrunk | null> {
  const begun = performance.now();
  const { scenario, seed, bug = null } = subject;
  const first = known ?? (await examine(runner, { ...subject, locates: true, counts: false }));
  const { signature, survives, sent } = first;
  if (signature === null) return null;
  const { endMs = Infinity, onlyFaults = false, interrupted } = limits;
  const untilMs = Math.min(
    performance.now() + limits.wallMs,
    endMs - closingRuns * first.record.wallMs,
  );
  const hasStory = isOfService(first.record, signature);
  const passes = hasStory
    ? servicePasses(signature, first.mayCrash, onlyFaults)
    : (limits.passes ?? searchRulesOf(first.plan).shrinkPasses);
  const failing: Failing = { plan: first.plan, result: first.record, sent, ...first.timing };
  let runs = 0;
  // If the full wait shows that the service was only slow, the shrink starts again with that wait.
  for (const shortWait of hasStory ? [true, false] : [false]) {
    const options = {
      shortWait,
      callSites: hasStory && (hasLine(signature) || isOfFlow(signature)),
      brokerChecks: !hasStory,
    };
    let now = { about: '', best: first.plan };
    const attempts = new WorkerAttempts(
      runner,
      { scenario, seed, bug, candidate: { signature, survives }, options },
      { runs: limits.runs - runs, wallMs: untilMs - performance.now(), interrupted },
      (more) => onRun(now.about, runs + more, now.best),
    );
    const { plan } = await shrink(passes, failing, attempts, (about, best) => {
      now = { about, best: best.plan };
    });
    interrupted.throwIfAborted();
    runs += attempts.runs;
    const cut = attempts.isOver;
    const last = { ...subject, plan };
    const runsOnce = hasStory || first.record.realTime || limits.confirmsOnce;
    const { record, atRisk, marks, responses } = await (runsOnce
      ? examine(runner, last)
      : proven(runner, last, signature));
    if (!breaks(record, signature)) continue;
    return {
      signature,
      before: { plan: first.plan, records: sent.length },
      // If the result came from real starts, the saved plan has real starts too.
      plan: first.record.snapshots && !record.snapshots ? withRealStarts(plan) : plan,
      record,
      atRisk: atRisk.includes(signature.property),
      marks,
      ...(responses !== undefined && { responses }),
      runs,
      wallMs: performance.now() - begun,
      cut,
    };
  }
  // Real starts have not confirmed the smallest plan.
  if (first.record.snapshots) {
    const again = { ...subject, plan: withRealStarts(first.plan) };
    const left = { ...limits, runs: limits.runs - runs, wallMs: untilMs - performance.now() };
    const shrunk = await shrinkFailure(runner, again, left, onRun);
    if (shrunk && breaks(shrunk.record, signature)) return { ...shrunk, runs: runs + shrunk.runs };
    throw new UsageError('the failure does not recur with real starts: set snapshots: false');
  }
  if (first.record.realTime)
    throw new UsageError(
      'the failure recurs too rarely in real time to be shrunk: use ordeal explore',
    );
  throw new Error('the smallest plan violates a different property');
}

/** Runs it twice to its end, with the same digest, and once to the violation for its marks. */
async function proven(
  runner: TrialRunner,
  subject: Subject,
  signature: Signature,
): Promise<Examined> {
  const one = await examineTwice(runner, subject);
  const until = signature.property;
  const { marks } = await examine(runner, { ...subject, locates: false }, { until });
  return { ...one, marks };
}
