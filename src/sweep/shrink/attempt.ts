/** The worker's side of a shrink: one plan, tried. */

import { microsToMs } from '../../base/time.ts';
import type { BasePlan } from '../../harness/scenario/plan.ts';
import type { Timing } from '../../harness/search/shrink/attempts.ts';
import type { OwnProperty } from '../../kafka-suite/checks/property.ts';
import type { PropertyName } from '../../kafka-suite/checks/registry.ts';
import { propertyOf } from '../../kafka-suite/checks/registry.ts';
import { hasCluster } from '../../kafka-suite/config/no-cluster.ts';
import type { Plan } from '../../kafka-suite/config/plan.ts';
import { configured } from '../../kafka-suite/config/plan.ts';
import type { Scenario } from '../../kafka-suite/config/scenario.ts';
import { survivesAll } from '../../kafka-suite/config/survives.ts';
import type { RunRecord } from '../../kafka-suite/run/result.ts';
import type { TrialOutcome } from '../../kafka-suite/run/trial.ts';
import { sentIn } from '../../kafka-suite/search/shrink/sent.ts';
import type { Signature } from '../../kafka-suite/search/shrink/signature.ts';
import { breaks, failureOf, signatureOf } from '../../kafka-suite/search/shrink/signature.ts';
import { fits } from '../../kafka-suite/search/shrink/sound.ts';
import { scriptedRecordsOf } from '../../kafka-suite/search/shrink/story.ts';
import { redactFor } from '../credentials.ts';
import { responsesText } from '../results/responses-file.ts';
import { loadScenario } from '../scenarios.ts';
import type { AnyOptions, AnyOutcome, AnyScenario } from '../systems.ts';
import { isKafka, systemOf } from '../systems.ts';
import type { Load, TimedTrial, Watch } from '../workers/timed-trial.ts';
import { rulesOf, timedTrial } from '../workers/timed-trial.ts';

/** A trial as it is to be shrunk. */
export interface Subject {
  /** Path of the scenario's file. */
  readonly scenario: string;
  readonly seed: string;
  /** Null for the seed's own. */
  readonly plan: BasePlan | null;
  /** An exhibit's rules in place of the right ones; null: none. */
  readonly bug: string | null;
  /** It ends as soon as this property is seen to break; at its end where it is not given. */
  readonly until?: string;
  /** Whether a violation of a service is to name its source lines, which takes a second run. */
  readonly locates?: boolean;
  /** If false, coverage is not counted, and `atRisk` and `marks` are empty. */
  readonly counts?: boolean;
  readonly isRegression?: boolean;
}

export interface Attempt extends Subject {
  readonly plan: BasePlan;
  /** What it is to break. */
  readonly signature: Signature;
  /** The configuration must survive every fault: else what it breaks proves nothing. */
  readonly survives: boolean;
  readonly options: Pick<AnyOptions, 'shortWait' | 'callSites' | 'brokerChecks'>;
}

export interface Attempted {
  readonly timing: Timing;
  readonly record: RunRecord;
  readonly plan: BasePlan;
  readonly sent: readonly unknown[];
  /** Whether its configuration survives every fault of the plan. */
  readonly survives: boolean;
}

/** What a shrink must know about the trial that it starts from. */
export interface Start extends Attempted {
  /** What it is recognised by; null where nothing broke. */
  readonly signature: Signature | null;
  /** Whether the scenario generates crashes of its services. */
  readonly mayCrash: boolean;
}

export interface Examined extends Start {
  /** Properties that it put at risk. */
  readonly atRisk: readonly string[];
  /** Rare branches of the cluster's code that it came through. */
  readonly marks: readonly string[];
  /** The text of its responses file. */
  readonly responses?: string | undefined;
}

/** Runs it to its end. Throws InvalidInputError for a plan that does not fit. */
export async function examine(
  subject: Subject,
  watch?: Watch,
  load: Load = loadScenario,
): Promise<Examined> {
  const { scenario } = await load(subject.scenario);
  const { seed, plan, bug, until = null, isRegression = false } = subject;
  const coverage = subject.counts === false ? null : systemOf(scenario).createCoverage();
  const options = {
    plan,
    watch,
    coverage,
    until,
    isRegression,
    brokerChecks: true,
    ...rulesOf(bug),
  };
  const trial = await timedTrial(scenario, seed, options, subject.locates || isRegression);
  const reached = (wanted: string): string[] =>
    (coverage?.reached ?? []).flatMap(([sort, name, times]) =>
      sort === wanted && times > 0 ? [name] : [],
    );
  const responses = responsesText(trial.outcome.responses, redactFor(scenario));
  return {
    ...startOf(scenario, trial),
    atRisk: reached('risk'),
    marks: reached('mark'),
    responses,
  };
}

export function startOf(scenario: AnyScenario, { record, outcome }: TimedTrial): Start {
  const failure = failureOf(record, scenario.mayBreak);
  return {
    record,
    timing: timingOf(outcome, failure?.property),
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

/** What came of the plan where it breaks the same in the same way; null where it does not. */
export async function attempt(
  given: Attempt,
  watch?: Watch,
  load: Load = loadScenario,
): Promise<Attempted | null> {
  const { plan, seed, bug, signature, survives } = given;
  const { scenario } = await load(given.scenario);
  const until = endingWith(signature, scenario);
  // The passes of other systems keep a plan valid.
  if (isKafka(scenario) && !fits(scenario, plan as Plan, survives)) return null;
  const options = { plan, watch, until, ...given.options, ...rulesOf(bug) };
  const { record, outcome } = await timedTrial(scenario, seed, options);
  if (!breaks(record, signature, options.callSites)) return null;
  // They are asked for once: then the plan has them.
  const sent =
    isKafka(scenario) && scriptedRecordsOf(plan) === null ? sentIn(outcome as TrialOutcome) : [];
  return { record, plan, sent, survives, timing: timingOf(outcome, signature.property) };
}

function timingOf({ chaosUs, result }: AnyOutcome, property: string | undefined): Timing {
  const at = result.violations.find((one) => one.property === property)?.at ?? result.virtualMs;
  // It may have ended before chaos began.
  const chaosAtMs = chaosUs < 0 ? result.virtualMs : microsToMs(chaosUs);
  return { chaosAtMs, brokeAtMs: Math.ceil(at - chaosAtMs) };
}

/** What may be a mere consequence of something that is found later does not end a trial. */
function endingWith({ property }: Signature, scenario: AnyScenario): string | null {
  const custom = (isKafka(scenario) ? scenario.judge : scenario.system.definition)
    .properties as readonly OwnProperty[];
  return (propertyOf(property as PropertyName, custom)?.follows ?? []).length === 0
    ? property
    : null;
}

function startOfKafka(
  scenario: Scenario,
  outcome: TrialOutcome,
): Pick<Attempted, 'plan' | 'sent' | 'survives'> {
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
