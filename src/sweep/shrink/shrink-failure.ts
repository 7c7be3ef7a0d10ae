/** Shrinks one failure: its trial, then smaller ones, then the smallest again, to confirm it. */

import type { BasePlan } from '../../harness/scenario/plan.ts';
import type { Attempts, NamedPass } from '../../harness/search/shrink/attempts.ts';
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
import { type Found, type Limits, WorkerAttempts } from './attempts.ts';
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
  /**
   * False if the time ended before the plan was confirmed. `record` is then that of a run which may
   * have ended early, and whose story is not tested.
   */
  readonly isConfirmed: boolean;
}

/** Is told what is looked at, after each run. */
export type OnShrink = (about: string, runs: number, best: BasePlan) => void;

export interface ShrinkLimits extends Limits {
  /** The time of the whole command. Once none is left, the runner may reject its requests. */
  readonly time?: { readonly leftMs: number };
  /** For the failure of a service, whose trials are slow: leaves the configuration as it is. */
  readonly onlyFaults?: boolean;
  /** For any other failure: replaces the passes of its system. */
  readonly passes?: readonly NamedPass[];
  /** For slow trials: the smallest plan runs once more, and not three times. */
  readonly confirmsOnce?: boolean;
}

/** A failed trial that need not run again. */
export interface KnownFailure extends Start {
  readonly record: RunRecord;
  /** Set if an earlier command ran it, so that an unnoticed edit may have fixed it. */
  readonly isRecorded?: true;
}

/**
 * The time to keep for confirming `best`. That takes several runs, and each is longer than the
 * candidate's, which ended early.
 */
function closingMs(first: RunRecord, { result, examined }: Found): number {
  if (result === first || examined) return 0;
  return Math.min(2 * first.wallMs, 6 * (result as RunRecord).wallMs);
}

/**
 * Null where the trial breaks nothing. `known` saves running that trial again. Throws a UsageError
 * for a plan that does not fit, and the reason of `limits.interrupted`.
 */
export async function shrinkFailure(
  runner: TrialRunner,
  subject: Subject,
  limits: ShrinkLimits,
  onRun: OnShrink = () => {},
  known?: KnownFailure,
): Promise<Shrunk | null> {
  const begun = performance.now();
  const { scenario, seed, bug = null } = subject;
  const first = known ?? (await examine(runner, { ...subject, locates: true, counts: false }));
  const { signature, survives, sent } = first;
  if (signature === null) return null;
  const { time = { leftMs: Infinity }, onlyFaults = false, interrupted } = limits;
  const untilMs = performance.now() + limits.wallMs;
  const hasStory = isOfService(first.record, signature);
  const passes = hasStory
    ? servicePasses(signature, first.mayCrash, onlyFaults)
    : (limits.passes ?? searchRulesOf(first.plan).shrinkPasses);
  const failing: Found = { plan: first.plan, result: first.record, sent, ...first.timing };
  const { snapshots, realTime } = first.record;
  let runs = 0;
  // If the full wait shows that the service was only slow, the shrink starts again with that wait.
  for (const shortWait of hasStory ? [true, false] : [false]) {
    const options = {
      shortWait,
      callSites: hasStory && (hasLine(signature) || isOfFlow(signature)),
      brokerChecks: !hasStory,
    };
    let [about, best] = ['', failing];
    const attempts = new WorkerAttempts(
      runner,
      { scenario, seed, bug, candidate: { signature, survives }, options },
      {
        runs: limits.runs - runs,
        wallMs: untilMs - performance.now(),
        interrupted,
        isLate: () => time.leftMs <= closingMs(first.record, best),
        // With snapshots, a confirmation costs real starts.
        confirmsFirst: shortWait && onlyFaults && !subject.locates && !snapshots && !realTime,
      },
      (more) => onRun(about, runs + more, best.plan),
    );
    const useful = hasStory ? skippingFaultless(attempts, first.record) : attempts;
    const noting: Attempts = {
      async first(candidates) {
        const found = await useful.first(candidates);
        best = found ?? best;
        return found;
      },
    };
    // If no plan from the recorded story fails, the trial itself may no longer fail.
    if (known?.isRecorded && shortWait) {
      about = passes[0]!.about;
      if ((await passes[0]!.pass(failing, noting)) === failing && !attempts.isOver)
        return shrinkFailure(runner, subject, limits, onRun);
    }
    best = await shrink(passes, best, noting, (next) => {
      about = next;
    });
    interrupted.throwIfAborted();
    runs += attempts.runs;
    const { plan } = best;
    const found = { signature, before: { plan: first.plan, records: sent.length }, runs };
    const cut = attempts.isOver;
    const last = { ...subject, plan };
    // With source lines in its first run, the story needs no replay.
    const lines = subject.locates && options.callSites ? { callSites: true } : {};
    const runsOnce = hasStory || realTime || limits.confirmsOnce;
    const confirmed =
      best.examined ??
      (await (runsOnce ? examine(runner, last, lines) : proven(runner, last, signature)).catch(
        (error) => {
          if (time.leftMs > 0 || interrupted.aborted) throw error;
          return null;
        },
      ));
    const wallMs = performance.now() - begun;
    if (confirmed === null) {
      const record = best.result as RunRecord;
      return {
        ...found,
        plan,
        record,
        atRisk: false,
        marks: [],
        wallMs,
        cut: true,
        isConfirmed: false,
      };
    }
    const { record, atRisk, marks, responses } = confirmed;
    if (!breaks(record, signature)) continue;
    return {
      ...found,
      // If the result came from real starts, the saved plan has real starts too.
      plan: snapshots && !record.snapshots ? withRealStarts(plan) : plan,
      record,
      atRisk: atRisk.includes(signature.property),
      marks,
      ...(responses !== undefined && { responses }),
      wallMs,
      cut,
      isConfirmed: true,
    };
  }
  if (known?.isRecorded) return shrinkFailure(runner, subject, limits, onRun);
  // Real starts have not confirmed the smallest plan.
  if (snapshots) {
    const again = { ...subject, plan: withRealStarts(first.plan) };
    const left = { ...limits, runs: limits.runs - runs, wallMs: untilMs - performance.now() };
    const shrunk = await shrinkFailure(runner, again, left, onRun);
    if (shrunk && breaks(shrunk.record, signature)) return { ...shrunk, runs: runs + shrunk.runs };
    throw new UsageError('the failure does not recur with real starts: set snapshots: false');
  }
  if (realTime)
    throw new UsageError(
      'the failure recurs too rarely in real time to be shrunk: use ordeal explore',
    );
  throw new Error('the smallest plan violates a different property');
}

/** Tries no plan without faults if a control, or such a plan that is as long, has passed. */
function skippingFaultless(attempts: Attempts, first: RunRecord): Attempts {
  let passedMs = first.needsFault ? Infinity : -1;
  const isFaultless = ({ faults, limp, points }: BasePlan): boolean =>
    faults.length === 0 && limp === undefined && points === undefined;
  const lengthOf = ({ phases }: BasePlan): number => phases?.chaosMs ?? 0;
  return {
    async first(all) {
      const candidates = all.filter((plan) => !isFaultless(plan) || lengthOf(plan) > passedMs);
      const found = await attempts.first(candidates);
      const passed = found ? candidates.slice(0, candidates.indexOf(found.plan)) : candidates;
      passedMs = Math.max(passedMs, ...passed.filter(isFaultless).map(lengthOf));
      return found;
    },
  };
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
