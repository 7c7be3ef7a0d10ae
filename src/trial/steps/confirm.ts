/**
 * The step that confirms a failure by running the trial again without JVM snapshots. Processes
 * restored from a snapshot share the random values of their start-up, such as an id, and their
 * clock jumps. Those artefacts must not fail a trial.
 *
 * If the same failure recurs, the quicker run with snapshots is reported. Otherwise the second run
 * is reported. If that run lacks the violation, it gets a gap, which makes it inconclusive,
 * because the failure may be real and depend on timing.
 */

import type { Micros } from '../../base/ids.ts';
import { msToMicros } from '../../base/time.ts';
import type { ServiceStep } from '../../kafka-services/steps.ts';
import { Warnings } from '../../services/findings/warnings.ts';
import { roundingUs } from '../../services/observed/disturbance.ts';
import { runOnce } from '../once/once.ts';
import { changed } from '../once/rerun.ts';
import type { FinishedTrial, KafkaOptions } from '../run/experiment.ts';
import type { TrialResult, ViolationReport } from '../run/result.ts';
import { withRealStarts } from '../scenario/snapshots.ts';
import { breaks, failureOf } from '../search/shrink/signature.ts';
import { control } from './control.ts';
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
  if (result.faults.some(({ at }) => msToMicros(at) > cutUs)) {
    const more = { noFaultFromUs: cutUs, endsFaultsEarly: true };
    const short = await runWithRealStarts(first, more).catch(() => null);
    if (short && recurs(result, failure, verdict(short).result)) return first;
  }
  const second = await runWithRealStarts(first);
  const found = compareStarts(result, failure, verdict(second).result);
  if (found === 'recurs') return first;
  return found === 'alike' ? second : withGap(second, violations[0]!.property);
}

/**
 * Compares a run with JVM snapshots (`restored`, which has `failure`) with a run without (`real`).
 * Returns `recurs` if `real` fails in the same way. Otherwise returns `alike` if `restored` has no
 * violation, or if `real` has the same verdict and violates all the same properties.
 */
export function compareStarts(
  restored: TrialResult,
  failure: ViolationReport | null,
  real: TrialResult,
): 'recurs' | 'alike' | 'differs' {
  if (recurs(restored, failure, real)) return 'recurs';
  const { violations } = restored;
  const isAlike =
    real.verdict === restored.verdict &&
    violations.every(({ property }) => real.violations.some((one) => one.property === property));
  return isAlike || violations.length === 0 ? 'alike' : 'differs';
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
  more?: KafkaOptions,
): Promise<FinishedTrial> {
  const purpose = 'the confirmation with real starts';
  const options = { purpose, plan: withRealStarts(experiment.plan), coverage: null, ...more };
  return control(await runOnce(changed(start, { options })));
}

/**
 * Whether the run `other` reproduces `result`: it has the same verdict and all its violations, and
 * `failure` occurs after the same number of faults.
 */
function recurs(result: TrialResult, failure: ViolationReport | null, other: TrialResult): boolean {
  if (failure === null) return false;
  const keyOf = ({ property, about }: ViolationReport): string =>
    `${property} ${about.service} ${about.cause}`;
  const faultsBefore = ({ faults }: TrialResult, one: ViolationReport): number => {
    const untilUs = (lastFaultUs(one) ?? msToMicros(one.at)) + roundingUs;
    return faults.filter(({ at, tookEffect }) => tookEffect && msToMicros(at) <= untilUs).length;
  };
  const same = other.violations.filter((one) => keyOf(one) === keyOf(failure));
  return (
    other.verdict === result.verdict &&
    result.violations.every((one) => other.violations.map(keyOf).includes(keyOf(one))) &&
    same.some((one) => faultsBefore(other, one) === faultsBefore(result, failure))
  );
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
