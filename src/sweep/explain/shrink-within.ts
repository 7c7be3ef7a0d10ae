import type { BasePlan } from '../../harness/scenario/plan.ts';
import { OutOfTime } from '../../harness/search/explain/needs.ts';
import type { RunRecord } from '../../kafka-suite/run/result.ts';
import type { Examined, Subject } from '../shrink/attempt.ts';
import { shrinkFailure } from '../shrink/shrink-failure.ts';
import type { Crew } from '../workers/workers.ts';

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
  workers: Crew,
  subject: Subject,
  untilMs: number,
  interrupted: AbortSignal,
  onFailure: (record: RunRecord) => void,
): Promise<Reduced | null> {
  const isLate = (): boolean => performance.now() >= untilMs;
  let isFirst = true;
  let best: BasePlan | null = null;
  const ask: Crew['ask'] = (index, task, input) => {
    // A shrink ends by running its result again. The replay that follows checks it too.
    if (task === 'examine' && !isFirst) best = (input as Subject).plan;
    if (!isFirst && isLate()) return Promise.reject(new OutOfTime());
    const asked = workers.ask(index, task, input);
    if (!isFirst) return asked;
    isFirst = false;
    return asked.then((output) => {
      const { record, signature } = output as Examined;
      if (signature !== null) onFailure(record);
      return output;
    });
  };
  const limits = { runs: mostRuns, wallMs: untilMs - performance.now(), interrupted };
  try {
    const shrunk = await shrinkFailure({ count: workers.count, ask }, subject, limits);
    return shrunk === null ? null : { plan: shrunk.plan, isSmallest: true };
  } catch (error) {
    if (!(error instanceof OutOfTime) || best === null) throw error;
    return { plan: best, isSmallest: false };
  }
}
