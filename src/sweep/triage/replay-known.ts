/** Runs the plans of known failures again, before anything else. */

import { join } from 'node:path';
import { entryOf } from '../../harness/run/accepted-gaps.ts';
import { verdictWithoutGaps } from '../../harness/run/result.ts';
import type { Replayed, SweepProblem } from '../../report/reporter.ts';
import { otherToolchain } from '../../services/commands/toolchain.ts';
import { needsStrict } from '../../trial/checks/registry.ts';
import { parsePlan } from '../../trial/scenario/plan.ts';
import { breaks, signatureOf, violationWith } from '../../trial/search/shrink/signature.ts';
import { UsageError } from '../exit.ts';
import { readLimited } from '../files/read-limited.ts';
import { reproduceCommand, strictIf } from '../results/reproduce.ts';
import { type Examined, examine } from '../shrink/examine.ts';
import { share } from '../trial/sweep.ts';
import type { Settling } from './settle.ts';
import { addNote, hasOldShape, mostPlanMiB, type Outcome, type Seen } from './store.ts';

/** Those that were seen last; the others wait for `ordeal triage`. */
const mostReplayed = 50;

export async function replayKnown(
  settling: Omit<Settling, 'shrinks'>,
  onError: (problem: string) => void,
  onFailure?: (record: Examined['record'], reproduce: string) => void,
): Promise<{ replayed: Replayed[]; problems: SweepProblem[] }> {
  const { workers, scenarios, folder, known, commit, interrupted, onWarning, time } = settling;
  const due = known.filter(({ smallest }) => scenarios.has(smallest.scenario)).slice(-mostReplayed);
  const results: Replayed[] = [];
  let started = 0;
  const stopped = (): boolean => interrupted.aborted || time.leftMs <= 0;
  await share(workers, due, stopped, async (stored, index) => {
    started++;
    const { id, smallest, outcome: before, muted, toolchains = [] } = stored;
    const { seed, scenario, property, file } = smallest;
    const path = join(folder, id, smallest.plan);
    try {
      const {
        file: scenarioFile,
        configuration,
        faults,
        load,
        hasServices,
      } = scenarios.get(scenario)!;
      // The plan holds the configuration of its time: where that was changed, its seed runs.
      const isOther = ![null, configuration].includes(smallest.configuration);
      const plan = isOther ? null : parsePlan(readLimited(path, mostPlanMiB), path);
      const subject = { scenario: scenarioFile, seed, plan, locates: true, complete: true };
      const replay = await examine(workers, subject, { isRegression: true });
      const { toolchain } = replay.record;
      const equal = toolchains.find((one) => otherToolchain(one, toolchain) === null);
      const difference = otherToolchain(equal ?? toolchains.at(-1), toolchain);
      // An older note does not know its load, but a plan holds that of the built-in workload.
      const hasSameLoad = smallest.loadDigest
        ? smallest.loadDigest === load
        : !isOther && !hasServices;
      const outcome = outcomeOf(replay, smallest, difference !== null || !hasSameLoad);
      const failsOnOther = outcome === 'still fails' && difference !== null;
      // Its own plan shows which shape this release gives it.
      const same = hasOldShape(stored) && violationWith(replay.record, smallest);
      if (same) stored.sightings.push({ ...smallest, ...signatureOf(same) });
      const reproduce = strictIf(
        needsStrict(property),
        reproduceCommand(file, seed, isOther ? null : path, null),
      );
      if (outcome === 'still fails' && muted === null) onFailure?.(replay.record, reproduce);
      const isEdited = !isOther && ![undefined, faults].includes(smallest.faultsDigest);
      results[index] = {
        id,
        scenario,
        property,
        outcome,
        muted,
        reproduce,
        ...(difference !== null && !failsOnOther && { otherToolchain: difference }),
        ...(isEdited && { isEdited }),
        ...(outcome === 'still fails' &&
          verdictWithoutGaps(replay.record) === 'pass' &&
          !breaks(replay.record, smallest) && { isSuspicion: true }),
      };
      const note = { is: 'replayed', at: new Date().toISOString(), commit, outcome } as const;
      const problem =
        outcome === before && !failsOnOther
          ? null
          : addNote(folder, id, failsOnOther ? { ...note, toolchain } : note);
      if (problem !== null) onWarning(problem);
    } catch (error) {
      if (interrupted.aborted) return;
      // A plan that no longer fits its scenario is obsolete. Other errors may hide the failure.
      const isHarmless = muted !== null || error instanceof UsageError;
      const remedy = `To forget this failure, delete ${join(folder, id)}`;
      const report = isHarmless ? onWarning : onError;
      report(`could not replay ${id}: ${(error as Error).message}. ${remedy}`);
    }
  });
  const problems = due
    .slice(started)
    .filter(({ muted }) => muted === null && !interrupted.aborted)
    .map(
      ({ id }): SweepProblem => ({
        kind: 'incomplete',
        message: `the known failure ${id} was not replayed within the budget. Raise --budget`,
      }),
    );
  return { replayed: results.filter((one) => one !== undefined), problems };
}

/**
 * Fixed means that what led to the failure happened, and the failure did not. Of the marks on the
 * way half are enough: who mends a cause may well mend what followed from it. A trial with a gap
 * shows no fix, unless the failure had that gap and the scenario accepts it. Nor does a trial with
 * another load or toolchain, for which `isOtherTrial` is set.
 */
export function outcomeOf(
  { record, atRisk, marks }: Replay,
  seen: Seen,
  isOtherTrial = false,
): Outcome {
  const violations = [...record.violations, ...(record.suspicions ?? [])];
  if (breaks({ violations }, seen)) return 'still fails';
  // Without an exact replay, a failure can stay away by chance.
  if (record.realTime || record.inexact || isOtherTrial) return 'no longer reached';
  // Another loss has ended chaos, maybe before this failure could occur.
  if (record.chaosEndedAt !== undefined) return 'no longer reached';
  const effective = record.faults.filter(({ tookEffect }) => tookEffect).length;
  const passed = seen.marks.filter((mark) => marks.includes(mark)).length;
  const isReached =
    verdictWithoutGaps(record) !== 'inconclusive' &&
    (record.gaps ?? []).every((one) => one.accepted && seen.gaps?.includes(entryOf(one))) &&
    effective >= seen.effective &&
    (!seen.atRisk || atRisk.includes(seen.property)) &&
    passed * 2 >= seen.marks.length;
  return isReached ? 'fixed' : 'no longer reached';
}

type Replay = Pick<Examined, 'record' | 'atRisk' | 'marks'>;
