/**
 * A fault comes shortly before almost any exit, so it may excuse one that needs no fault. This
 * control runs the scenario without faults for as long as the excused process lived.
 *
 * Its length is `chaosMs` times a power of two, so that seeds can share its result.
 */

import type { Micros } from '../../base/ids.ts';
import { microsToMs } from '../../base/time.ts';
import type { BaseViolation } from '../../harness/check/check.ts';
import { uncommittedCause } from '../../kafka-services/checks/uncommitted.ts';
import { serviceRuns } from '../../services/checks/properties.ts';
import { shutdownErrorCause } from '../../services/checks/stops.ts';
import { lacksOfServices } from '../../services/checks/works.ts';
import type { Tell } from '../../services/findings/findings.ts';
import type { FinishedTrial } from '../run/experiment.ts';
import { environmentOf } from '../scenario/environment.ts';
import { guessBehind } from './guesses.ts';
import { SharedControls, sharedPlan } from './shared.ts';

/** A violation of the control. */
interface Repeated extends Pick<BaseViolation, 'definition' | 'about'> {
  readonly tell: Tell;
  readonly guess: string | null;
}

const controls = new SharedControls<readonly Repeated[]>(16);
const dayMs = 86_400_000;

export function controlLengthMs(lifetimeUs: Micros, chaosMs: number): number {
  let lengthMs = Math.max(1_000, chaosMs);
  while (lengthMs < microsToMs(lifetimeUs)) lengthMs *= 2;
  return Math.min(lengthMs, dayMs);
}

const isRepetition = ({ property, about }: BaseViolation): boolean =>
  property === serviceRuns.name ||
  about.cause === shutdownErrorCause ||
  about.cause === uncommittedCause;

function repeatedIn(
  { start, experiment }: FinishedTrial,
  lifetimeUs: Micros,
): Promise<readonly Repeated[] | Error> {
  const { scenario } = start;
  const chaosMs = controlLengthMs(lifetimeUs, scenario.phases.chaosMs);
  const environment = environmentOf(experiment.plan);
  // To bound its cost, a longer control spreads the inputs of `chaosMs`, down to one a second.
  const share = Math.min(1, scenario.phases.chaosMs / chaosMs);
  const load = scenario.load.map((one) => ({
    ...one,
    perSecond: Math.max(one.perSecond * share, Math.min(1, one.perSecond)),
  }));
  return controls.resultOf(start, {
    dependsOn: [chaosMs, environment],
    plan: { ...sharedPlan(start, chaosMs), ...environment },
    scenario: { load },
    options: { shortWait: true },
    read: repetitionsIn,
  });
}

function repetitionsIn(control: FinishedTrial): Repeated[] | Error {
  const { stories } = control.experiment.services!.context.findings;
  const repeated = (control.facts.violations ?? []).filter(isRepetition).map((one) => ({
    definition: one.definition,
    about: one.about,
    tell: stories.get(one.about)!,
    guess: guessBehind(control, one),
  }));
  if (repeated.length === 0 && control.facts.unfinished) return new Error(control.facts.unfinished);
  return repeated;
}

/** Fails the trial if something that a fault has excused also happens without faults. */
export async function withLifetimeControl(done: FinishedTrial): Promise<FinishedTrial> {
  const { scenario } = done.start;
  const { services } = done.experiment;
  const { facts, measured, trial } = done;
  const excused = services?.runs.excused ?? [];
  const hasFailed = facts.violations?.some(
    (one) => one.services.length > 0 && !scenario.mayBreak.some((name) => name === one.property),
  );
  if (excused.length === 0 || hasFailed || facts.unfinished) return done;
  const lifetimeUs = excused.reduce((most, one) => Math.max(most, one.lifetimeUs), 0);
  const repeated = await repeatedIn(done, lifetimeUs);
  if (repeated instanceof Error) {
    const unchecked = facts.unchecked ?? `the run without faults failed: ${repeated.message}`;
    return { ...done, facts: { ...facts, unchecked } };
  }
  if (repeated.length === 0) return done;
  const guessed = new Map(facts.guessed);
  for (const { definition, about, tell, guess } of repeated) {
    // The story of the trial's own process fits the trial's trace and logs.
    const own = excused.find(
      ({ service, property, error }) =>
        service === about.service && property === definition.name && error === about.error,
    );
    const found = { ...about, service: String(about.service), isInControl: true };
    services!.context.findings.violation(definition as never, found, own?.tell ?? tell);
    const added = trial.checks.violations.find((one) => one.about === found);
    if (added !== undefined && guess !== null) guessed.set(added, guess);
  }
  return {
    ...done,
    facts: {
      ...facts,
      violations: [...trial.checks.violations],
      lacks: lacksOfServices(services!.context),
      guessed,
    },
    measured: { ...measured, needsFault: false },
  };
}
