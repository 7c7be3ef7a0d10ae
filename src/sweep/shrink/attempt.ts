/** The worker's side of a shrink: one plan, tried. */

import { microsToMs } from '../../base/time.ts';
import type { RunRecord } from '../../harness/run/result.ts';
import { runLocated, runTrial, type TrialOutcome } from '../../harness/run/trial.ts';
import { Coverage } from '../../harness/search/coverage/coverage.ts';
import type { Timing } from '../../harness/search/shrink/attempts.ts';
import {
  breaks,
  failureOf,
  type Signature,
  signatureOf,
} from '../../harness/search/shrink/signature.ts';
import { type PropertyName, propertyOf } from '../../kafka-suite/checks/registry.ts';
import { configured, type Plan } from '../../kafka-suite/config/plan.ts';
import type { Scenario } from '../../kafka-suite/config/scenario.ts';
import { survivesAll } from '../../kafka-suite/config/survives.ts';
import type { ScriptedRecord } from '../../kafka-suite/config/workload.ts';
import type { SortName } from '../../kafka-suite/search/coverage/sorts.ts';
import { sentIn } from '../../kafka-suite/search/shrink/sent.ts';
import { fits } from '../../kafka-suite/search/shrink/sound.ts';
import { loadScenario } from '../scenarios.ts';
import { rulesOf, timedTrial, type Watch } from '../workers/job.ts';

/** A trial as it is to be shrunk. */
export interface Subject {
  /** Path of the scenario's file. */
  readonly scenario: string;
  readonly seed: string;
  /** Null for the seed's own. */
  readonly plan: Plan | null;
  /** An exhibit's rules in place of the right ones; null: none. */
  readonly bug: string | null;
  /** It ends as soon as this property is seen to break; at its end where it is not given. */
  readonly until?: string;
  /** Whether a violation of a service is to name its source lines, which takes a second run. */
  readonly locates?: boolean;
}

export interface Attempt extends Subject {
  readonly plan: Plan;
  /** What it is to break. */
  readonly signature: Signature;
  /** The configuration must survive every fault: else what it breaks proves nothing. */
  readonly survives: boolean;
}

export interface Attempted {
  readonly timing: Timing;
  readonly record: RunRecord;
  readonly plan: Plan;
  readonly sent: readonly ScriptedRecord[];
  /** Whether its configuration survives every fault of the plan. */
  readonly survives: boolean;
}

export interface Examined extends Attempted {
  /** What it is recognised by; null where nothing broke. */
  readonly signature: Signature | null;
  /** Properties that it put at risk. */
  readonly atRisk: readonly string[];
  /** Rare branches of the cluster's code that it came through. */
  readonly marks: readonly string[];
}

/** Runs it to its end. Throws InvalidInputError for a plan that does not fit. */
export async function examine(subject: Subject, watch?: Watch): Promise<Examined> {
  const { scenario } = await loadScenario(subject.scenario);
  const { seed, plan, bug, until = null } = subject;
  const coverage = new Coverage();
  const options = { plan, watch, coverage, until: until as PropertyName | null, ...rulesOf(bug) };
  const run = subject.locates === true ? runLocated : runTrial;
  const { record, outcome } = await timedTrial(scenario, seed, options, run);
  const failure = failureOf(record, scenario.mayBreak);
  const { cluster, topics, phases, network } = configured(scenario, outcome.plan);
  const reached = (wanted: SortName): string[] =>
    coverage.reached.flatMap(([sort, name, times]) => (sort === wanted && times > 0 ? [name] : []));
  return {
    record,
    timing: timingOf(outcome, failure?.property),
    signature: failure === null ? null : signatureOf(failure),
    // A regression file has only the plan, and an old or edited one may omit these.
    plan: { ...outcome.plan, cluster, topics, phases, network },
    atRisk: reached('risk'),
    marks: reached('mark'),
    sent: sentIn(outcome),
    survives: survivesAll(scenario, outcome.plan),
  };
}

/** What came of the plan where it breaks the same in the same way; null where it does not. */
export async function attempt(given: Attempt, watch?: Watch): Promise<Attempted | null> {
  const { plan, seed, bug, signature, survives } = given;
  const { scenario } = await loadScenario(given.scenario);
  const until = endingWith(signature, scenario);
  if (!fits(scenario, plan, survives)) return null;
  const options = { plan, watch, until, ...rulesOf(bug) };
  const { record, outcome } = await timedTrial(scenario, seed, options);
  if (!breaks(record, signature)) return null;
  // They are asked for once: then the plan has them.
  const sent = plan.workload.script === undefined ? sentIn(outcome) : [];
  return { record, plan, sent, survives, timing: timingOf(outcome, signature.property) };
}

function timingOf({ chaosUs, result }: TrialOutcome, property: string | undefined): Timing {
  const at = result.violations.find((one) => one.property === property)?.at ?? result.virtualMs;
  // It may have ended before chaos began.
  const chaosAtMs = chaosUs < 0 ? result.virtualMs : microsToMs(chaosUs);
  return { chaosAtMs, brokeAtMs: Math.ceil(at - chaosAtMs) };
}

/** What may be a mere consequence of something that is found later does not end a trial. */
function endingWith({ property }: Signature, { judge }: Scenario) {
  return (propertyOf(property as PropertyName, judge.properties).follows ?? []).length === 0
    ? (property as PropertyName)
    : null;
}
