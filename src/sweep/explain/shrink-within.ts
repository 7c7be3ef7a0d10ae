import type { BasePlan } from '../../harness/scenario/plan.ts';
import { OutOfTime } from '../../harness/search/explain/needs.ts';
import type { RunRecord } from '../../trial/run/result.ts';
import { examine, type Subject } from '../shrink/examine.ts';
import { shrinkFailure } from '../shrink/shrink-failure.ts';
import type { TrialRunner } from '../trial/request.ts';

const mostRuns = 1_000;

export interface Reduced {
  readonly plan: BasePlan;
  /** False if time ran out, so that a smaller plan may exist. */
  readonly isSmallest: boolean;
}

/**
 * Shrinks a failure until `untilMs` (of `performance.now()`). Null if the trial passes. Throws
 * OutOfTime if the workers are stopped before the first trial has finished. `onFailure` is called
 * with the result of that trial.
 */
export async function shrinkWithin(
  runner: TrialRunner,
  subject: Subject,
  untilMs: number,
  interrupted: AbortSignal,
  onFailure: (record: RunRecord) => void,
): Promise<Reduced | null> {
  const first = await examine(runner, { ...subject, locates: true, counts: false });
  if (first.signature !== null) onFailure(first.record);
  let best: BasePlan | null = null;
  const run: TrialRunner['run'] = (request) => {
    // A shrink ends by running its result again. The replay that follows checks it too.
    if (request.candidate === undefined) best = request.plan!;
    return performance.now() < untilMs ? runner.run(request) : Promise.reject(new OutOfTime());
  };
  const limits = { runs: mostRuns, wallMs: untilMs - performance.now(), interrupted };
  try {
    const { count } = runner;
    const shrunk = await shrinkFailure({ count, run }, subject, limits, undefined, first);
    return shrunk === null ? null : { plan: shrunk.plan, isSmallest: true };
  } catch (error) {
    if (!(error instanceof OutOfTime) || best === null) throw error;
    return { plan: best, isSmallest: false };
  }
}
