/** The worker's side of a shrink: what it needs of the first trial, and how a candidate runs. */

import type { Micros } from '../../base/ids.ts';
import { microsToMs } from '../../base/time.ts';
import type { BasePlan } from '../../harness/scenario/plan.ts';
import type { Timing } from '../../harness/search/shrink/attempts.ts';
import type { OwnProperty } from '../../kafka-suite/checks/property.ts';
import { type PropertyName, propertyOf } from '../../trial/checks/registry.ts';
import { fits } from '../../trial/once/fits.ts';
import type { TrialOutcome } from '../../trial/run/outcome.ts';
import type { RunRecord } from '../../trial/run/result.ts';
import { hasCluster } from '../../trial/scenario/no-cluster.ts';
import { configured, type Plan } from '../../trial/scenario/plan.ts';
import type { Scenario } from '../../trial/scenario/scenario.ts';
import { survivesAll } from '../../trial/scenario/survives.ts';
import { sentIn } from '../../trial/search/shrink/sent.ts';
import type { Signature } from '../../trial/search/shrink/signature.ts';
import { failureOf, signatureOf } from '../../trial/search/shrink/signature.ts';
import { UsageError } from '../exit.ts';
import { type AnyOptions, type AnyScenario, isKafka } from '../systems.ts';
import type { TrialRequest } from '../trial/request.ts';
import type { TimedTrial } from '../trial/timed-trial.ts';

export interface Start {
  readonly plan: BasePlan;
  readonly timing: Timing;
  readonly sent: readonly unknown[];
  /** Whether the configuration survives every fault of the plan. */
  readonly survives: boolean;
  /** Null if no property was violated. */
  readonly signature: Signature | null;
  /** Whether the scenario generates crashes of its services. */
  readonly mayCrash: boolean;
}

export function startOf(scenario: AnyScenario, { record, outcome }: TimedTrial): Start {
  const failure = failureOf(record, scenario.mayBreak);
  return {
    timing: timingOf(record, outcome.chaosUs, failure?.property),
    signature: failure === null ? null : signatureOf(failure),
    mayCrash:
      isKafka(scenario) &&
      scenario.faults.service !== undefined &&
      !scenario.faults.service.without?.includes('crashes'),
    ...(isKafka(scenario)
      ? startOfKafka(scenario, outcome as TrialOutcome)
      : { plan: outcome.plan, sent: [], survives: false }),
  };
}

function startOfKafka(
  scenario: Scenario,
  outcome: TrialOutcome,
): Pick<Start, 'plan' | 'sent' | 'survives'> {
  const { cluster, topics, phases, network } = configured(scenario, outcome.plan);
  // A regression file has only the plan, and an old or edited one may omit these.
  const plan: Plan = {
    ...outcome.plan,
    ...(hasCluster(scenario) && { cluster, topics }),
    phases,
    network,
  };
  return { plan, sent: sentIn(outcome), survives: survivesAll(scenario, outcome.plan) };
}

export function timingOf(record: RunRecord, chaosUs: Micros, property?: string): Timing {
  const at = record.violations.find((one) => one.property === property)?.at ?? record.virtualMs;
  // It may have ended before chaos began.
  const chaosAtMs = chaosUs < 0 ? record.virtualMs : microsToMs(chaosUs);
  return { chaosAtMs, brokeAtMs: Math.ceil(at - chaosAtMs) };
}

/** Throws a UsageError for a plan that would prove nothing. */
export function candidateOptions(
  scenario: AnyScenario,
  plan: BasePlan,
  { signature: { property }, survives, isFinal }: NonNullable<TrialRequest['candidate']>,
): Pick<AnyOptions, 'until'> {
  // The passes of other systems keep a plan valid.
  if (isKafka(scenario) && !fits(scenario, plan as Plan, survives))
    throw new UsageError('the plan is invalid, or exceeds the fault budget');
  const custom = (isKafka(scenario) ? scenario.checks : scenario.system.definition)
    .properties as readonly OwnProperty[];
  // A violation whose cause may be detected later does not end the trial.
  const causes = propertyOf(property as PropertyName, custom)?.follows ?? [];
  return { until: causes.length === 0 && !isFinal ? property : null };
}
