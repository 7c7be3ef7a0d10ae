/**
 * The outcome of a whole sweep. The exit code and every reporter take it from here, so a report
 * never shows a pass for a command that failed, or a failure for one that passed.
 */
import type { RunRecord } from '../trial/run/result.ts';
import { type Replayed, runKey, type SweepEnd, type SweepProblem } from './reporter.ts';

export type SweepOutcome =
  'pass' | 'fail' | 'inconclusive' | 'not deterministic' | 'error' | 'interrupted';

/** The most serious result wins. A verdict means little if a seed is not deterministic. */
export function outcomeOf(end: SweepEnd): SweepOutcome {
  const kinds = new Set(problemsOf(end).map(({ kind }) => kind));
  if (kinds.has('interrupted')) return 'interrupted';
  if ((end.differences ?? []).length > 0) return 'not deterministic';
  if (kinds.has('known failure') || hasUnmutedFailure(end)) return 'fail';
  if (kinds.has('error')) return 'error';
  const isUndecided = end.records.some(({ verdict }) => verdict === 'inconclusive');
  return isUndecided || kinds.size > 0 ? 'inconclusive' : 'pass';
}

const stoppedEarly = 'the sweep was stopped before its end';

/** The reasons why the sweep does not pass that no single trial shows. */
export function problemsOf(end: SweepEnd): SweepProblem[] {
  const { cut, idle, records, replayed, problems: given = [] } = end;
  const problems = [...given];
  // A merge names the shard that stopped early.
  const isExplained = given.some(({ kind }) => kind === 'incomplete');
  if (cut === 'interrupted' && !isExplained)
    problems.push({ kind: 'interrupted', message: stoppedEarly });
  if (cut === 'enough failures' && !isExplained && !hasUnmutedFailure(end))
    problems.push({ kind: 'incomplete', message: '--bail stopped the sweep before its end' });
  if (records.length + replayed.length + problems.length === 0)
    problems.push({ kind: 'incomplete', message: 'no trial ran' });
  for (const one of replayed) {
    const { outcome, muted, id, reproduce, isSuspicion } = one;
    if (outcome === 'still fails' && muted === null && !isSuspicion)
      problems.push({
        kind: 'known failure',
        message: `${id} still fails${editNote(one)}: ${reproduce}`,
      });
  }
  for (const kind of idle)
    problems.push({ kind: 'idle fault', message: `no ${kind} fault took effect in any trial` });
  return problems;
}

export const editNote = ({ isEdited, id }: Replayed): string =>
  isEdited
    ? ` (with its stored faults: the scenario's have been edited since. If they no longer apply, delete store/${id} in the results)`
    : '';

/** Of what `problemsOf` returned, the problems that do not follow from other fields. */
export const givenProblems = (problems: readonly SweepProblem[]): SweepProblem[] =>
  problems.filter(({ kind, message }) =>
    kind === 'interrupted' ? message !== stoppedEarly : kind === 'error' || kind === 'incomplete',
  );

/** Returns a test for failed trials that `ordeal triage --mute` has muted. */
export function mutedIn({ failures }: SweepEnd): (record: RunRecord) => boolean {
  const keys = new Set(failures.flatMap(({ mutedRuns = [] }) => mutedRuns));
  return (record) => record.verdict === 'fail' && keys.has(runKey(record));
}

function hasUnmutedFailure(end: SweepEnd): boolean {
  const isMuted = mutedIn(end);
  return end.records.some((record) => record.verdict === 'fail' && !isMuted(record));
}
