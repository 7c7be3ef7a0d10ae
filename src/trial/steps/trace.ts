/**
 * The step that writes the requested trace. It comes late because an earlier step may replace the
 * first run with another, and the trace must show the run that is reported.
 */

import { KeptTrace } from '../once/kept-trace.ts';
import { runOnce } from '../once/once.ts';
import { changed } from '../once/rerun.ts';
import type { FinishedTrial } from '../run/experiment.ts';
import { control } from './control.ts';
import type { Course } from './plan.ts';

export async function trace(
  done: FinishedTrial,
  { start, lateTrace }: Pick<Course, 'start' | 'lateTrace'>,
): Promise<FinishedTrial> {
  if (lateTrace === null) return done;
  const { trace: kept } = done.trial.options;
  if (kept instanceof KeptTrace) {
    kept.copyTo(lateTrace);
    return done;
  }
  const endsAtLoss = done.measured.chaosEndedAt !== undefined;
  const options = { plan: done.trial.plan, endsAtLoss, trace: lateTrace, coverage: null };
  const again = await control(await runOnce(changed(start, { options })));
  // Keep the original run's warnings. Only they can say that the trial behaved differently with and
  // without JVM snapshots.
  return { ...again, measured: { ...again.measured, warnings: done.measured.warnings ?? [] } };
}
