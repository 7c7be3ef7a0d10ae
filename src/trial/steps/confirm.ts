/**
 * The step that confirms a failure by running the trial again without JVM snapshots. Processes
 * restored from a snapshot share the random values of their start-up, such as an id, and their
 * clock jumps. Those artefacts must not fail a trial.
 *
 * If real starts violate the same properties, the quicker run with snapshots is reported. Otherwise
 * the second run is reported. If that run lacks a violation, it gets a gap, which makes it
 * inconclusive, because the failure may be real and depend on timing.
 */

import type { Micros } from '../../base/ids.ts';
import { msToMicros } from '../../base/time.ts';
import type { ServiceStep } from '../../kafka-services/steps.ts';
import { Warnings } from '../../services/findings/warnings.ts';
import { runOnce } from '../once/once.ts';
import { type Change, changed } from '../once/rerun.ts';
import type { FinishedTrial } from '../run/experiment.ts';
import type { TrialResult, ViolationReport } from '../run/result.ts';
import { withAllFaults } from '../scenario/plan.ts';
import { withRealStarts } from '../scenario/snapshots.ts';
import { breaks, failureOf } from '../search/shrink/signature.ts';
import { control } from './control.ts';
import { inFull } from './in-full.ts';
import type { Course } from './plan.ts';
import { verdict } from './verdict.ts';

/**
 * How long a shortened confirmation run keeps injecting faults after the time of the failure's last
 * fault. Without JVM snapshots, that fault comes at about the same time or earlier.
 */
const marginUs = 1_000_000;

export async function confirm(
  first: FinishedTrial,
  { isOnlyRun, confirmed }: Pick<Course, 'isOnlyRun' | 'confirmed'>,
): Promise<FinishedTrial> {
  if (isOnlyRun || !first.measured.snapshots) return first;
  const { result } = verdict(first);
  const { violations } = result;
  if (result.verdict === 'pass' && violations.length === 0) return first;
  const failure = failureOf(result, first.start.scenario.mayBreak);
  if (failure && isConfirmed(failure, confirmed)) return first;
  // Each fault may cost a slow JVM restart, so first try a shorter run, which injects no faults
  // after the last one that led to the failure.
  const cutUs = ((failure && lastFaultUs(failure)) ?? Infinity) + marginUs;
  const hadMorePlanned = result.chaosEndedAt !== undefined && cutUs < Infinity;
  if (hadMorePlanned || result.faults.some(({ at }) => msToMicros(at) > cutUs)) {
    const more = { noFaultFromUs: cutUs, endsFaultsEarly: true, keepsTrace: undefined };
    const short = await runWithRealStarts(first, more).catch(() => null);
    if (short && confirms(result, verdict(short).result)) return first;
  }
  const second = await inFull(await runWithRealStarts(first));
  const real = verdict(second).result;
  if (confirms(result, real)) return first;
  if (violations.length === 0) return second;
  return withGap(second, (unconfirmed(result, real)[0] ?? violations[0]!).property);
}

const keyOf = ({ property, about }: ViolationReport): string => `${property} ${about.service}`;

const unconfirmed = (restored: TrialResult, real: TrialResult): ViolationReport[] =>
  restored.violations.filter((one) => !real.violations.map(keyOf).includes(keyOf(one)));

/**
 * Whether the run with real starts confirms the violations of the run with JVM snapshots: it has
 * the same verdict, and each of those properties is violated by the same service. The records, the
 * faults and the causes may differ, because all times do.
 */
export function confirms(restored: TrialResult, real: TrialResult): boolean {
  return (
    real.verdict === restored.verdict &&
    restored.violations.length > 0 &&
    unconfirmed(restored, real).length === 0
  );
}

/**
 * Whether `failure` needs no confirming run without JVM snapshots, because a failure with the same
 * property, service and cause has been confirmed already.
 */
export function isConfirmed(failure: ViolationReport, confirmed: Course['confirmed']): boolean {
  if (confirmed === 'any') return true;
  // Compare causes too. Otherwise all violations of one flow property, such as
  // `flow-at-least-once`, would count as the same failure.
  const comparesCause = true;
  return confirmed.some((one) => breaks({ violations: [failure] }, one, comparesCause));
}

async function runWithRealStarts(
  { start, experiment }: FinishedTrial,
  more?: Change['options'],
): Promise<FinishedTrial> {
  const purpose = 'the confirmation with real starts';
  const plan = withRealStarts(withAllFaults(experiment.plan));
  const options = { purpose, plan, coverage: null, ...more };
  return control(await runOnce(changed(start, { options })));
}

const lastFaultUs = ({ evidence }: ViolationReport): Micros | undefined =>
  (evidence as readonly ServiceStep[]).findLast(({ did }) => /^(fault|killed|sigterm)$/.test(did))
    ?.atUs;

function withGap(done: FinishedTrial, property: string): FinishedTrial {
  const added = new Warnings();
  const message = `with snapshots, the trial violated ${property}, and with real starts it did not. To see that run, replay this plan with snapshots: true`;
  added.add('snapshots-differed', 'snapshots', message);
  const warnings = [...added.all, ...(done.measured.warnings ?? [])];
  return { ...done, measured: { ...done.measured, warnings } };
}
