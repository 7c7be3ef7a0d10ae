/** Compares a trial with a fault-free run of the same inputs, if its verdict depends on that. */

import { lacksOfServices } from '../../services/checks/works.ts';
import type { FinishedTrial } from '../run/experiment.ts';
import { controlOf } from './control.ts';
import { guessBehind, hasGuesses, lagsIn, recursIn } from './guesses.ts';

/**
 * Runs the trial's inputs again without faults if the verdict depends on that, and returns the
 * trial with the comparison applied. With `explains`, any failure of a service gets that run, to
 * show whether it needs a fault.
 */
export async function withSameInputs(
  done: FinishedTrial,
  explains = false,
): Promise<FinishedTrial> {
  const { scenario } = done.start;
  const { services } = done.experiment;
  if (services === null || done.measured.needsFault !== undefined) return done;
  const { findings } = services.context;
  const failures = (): typeof done.trial.checks.violations =>
    done.trial.checks.violations.filter(
      (one) => one.services.length > 0 && !scenario.mayBreak.some((name) => name === one.property),
    );
  const { check: recovery } = services.recovery;
  const isOpen = recovery.needsControl || services.handled.some((one) => one.needsControl);
  if (!isOpen && (failures().length === 0 || !(explains || hasGuesses(scenario)))) return done;
  const control = await controlOf(done);
  // The fault-free run can fail, for example in a replay from recorded database responses, where
  // the database server that it needs may be missing.
  if (control instanceof Error) {
    const unchecked = `the run without faults failed: ${control.message}`;
    return isOpen ? { ...done, facts: { ...done.facts, unchecked } } : done;
  }
  const known = findings.warnings.all.length;
  for (const [at, check] of services.handled.entries())
    if (check.needsControl) check.compare(control.experiment.services!.handled[at]);
  if (recovery.needsControl) recovery.compare(control.experiment.services!.recovery.check);
  const guessed = new Map(
    failures().flatMap((one) => {
      const guess = guessBehind(control, one);
      return guess === null ? [] : [[one, guess] as const];
    }),
  );
  const counted = failures().filter((one) => !guessed.has(one));
  const recurs = counted.some((one) => recursIn(control, one));
  const isUnclear =
    Boolean(control.facts.unfinished ?? control.facts.unchecked) ||
    counted.some((one) => lagsIn(control, one));
  const isKnown = recurs || (counted.length > 0 && !isUnclear);
  const { facts, measured } = done;
  return {
    ...done,
    facts: {
      ...facts,
      violations: [...done.trial.checks.violations],
      unchecked: facts.unchecked ?? findings.inconclusive[0] ?? null,
      lacks: facts.lacks ?? lacksOfServices(services.context),
      guessed,
    },
    measured: {
      ...measured,
      warnings: [...(measured.warnings ?? []), ...findings.warnings.all.slice(known)],
      ...(isKnown && { needsFault: !recurs }),
    },
  };
}
