/** Runs one trial of a Kafka scenario, and adds the facts that no check can know. */

import { type BaseOutcome, decide, finish } from '../../harness/run/execute.ts';
import { Trial } from '../../harness/run/trial.ts';
import type { HandledSummary } from '../../kafka-services/handled/check.ts';
import type { TrialHistory } from '../../kafka-services/history.ts';
import { lacksOfServices } from '../../services/checks/works.ts';
import type { Responses } from '../../services/context/recording.ts';
import type { Survey } from '../../services/explore/experiments.ts';
import { surveyOf } from '../../services/explore/survey.ts';
import type { FlowFailure } from '../../services/findings/findings.ts';
import { SimRandom } from '../../sim/random.ts';
import { whySimulatedOnly } from '../apache/limits.ts';
import { compared } from '../controls/same-inputs.ts';
import { isCovered } from '../generate/cover.ts';
import { generatePlan } from '../generate/plan.ts';
import { deniedByTrial } from '../once/denied.ts';
import { foundIn, notChecked } from '../once/not-checked.ts';
import { settingWarnings } from '../once/setting-warnings.ts';
import { ApacheRunning } from '../phases/apache-running.ts';
import type { KafkaRunning } from '../phases/running.ts';
import type { Plan } from '../scenario/plan.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { outOfMemory, whyOutOfMemory } from '../services/memory.ts';
import { needsBaseline, withBaseline } from '../steps/baseline.ts';
import { withRealStarts } from '../steps/confirm.ts';
import { gapsOf } from '../steps/gaps.ts';
import { checkFieldsInUse } from '../steps/idle-fields.ts';
import { withUsualAddress } from '../steps/usual-address.ts';
import { kafka } from '../system.ts';
import type { FinishedTrial, KafkaOptions } from './experiment.ts';
import type { TrialResult } from './result.ts';
import { KeptTrace } from './wiring.ts';

/** The result of a trial, with its plan and history. */
export interface TrialOutcome extends BaseOutcome {
  readonly result: TrialResult;
  readonly plan: Plan;
  readonly history: TrialHistory;
  /** The fault points that were reached, in a trial of an exploration. */
  readonly survey?: Survey;
  /** The digest of the replay that `replayWith` asked for. */
  readonly replayDigest?: string;
  /** For each violation of a flow, all ids that fail in that way. */
  readonly flowFailures?: ReadonlyMap<string, FlowFailure>;
  /** What each `handled` check has seen. */
  readonly handled?: readonly HandledSummary[];
  /** By machine, what its server responded in lock-step. */
  readonly responses?: Readonly<Record<string, Responses>>;
  /** By machine, the last output of its node of Apache Kafka. */
  readonly nodeLogs?: ReadonlyMap<string, readonly string[]>;
}

/**
 * Throws InvalidInputError for a plan that does not fit. An exception of a node or client violates
 * a property; any other is thrown.
 */
export async function finishTrial(
  scenario: Scenario,
  seed: string,
  options: KafkaOptions,
): Promise<FinishedTrial> {
  checkFieldsInUse(scenario, options);
  return withRealStarts({ scenario, seed, options, run: controlled });
}

/** Runs the trial with its baseline and its control, where it needs them. */
async function controlled(
  scenario: Scenario,
  seed: string,
  options: KafkaOptions,
): Promise<FinishedTrial> {
  const { isRealTime, apache } = options;
  const isGenerated = !options.plan && !scenario.plan && scenario.faults.service !== undefined;
  const random = new SimRandom(`${scenario.name}/${seed}`, 'plan/');
  const generated = isGenerated && generatePlan(scenario, seed, random, isRealTime);
  const plan =
    generated && !apache && isCovered(scenario) && needsBaseline(generated)
      ? await withBaseline({ scenario, seed, options, run: runOnce }, generated)
      : isRealTime && generated;
  return compared(
    scenario,
    await runOnce(scenario, seed, plan ? { ...options, plan } : options),
    runOnce,
  );
}

/** Runs no baseline and no control. */
export function runOnce(
  scenario: Scenario,
  seed: string,
  options: KafkaOptions,
): Promise<FinishedTrial> {
  const isSkipped =
    options.apache !== undefined &&
    whySimulatedOnly(scenario, options.isRealTime, options.apache.version) !== null;
  if (!options.isRealTime || isSkipped) return finished(new Trial(kafka, scenario, seed, options));
  return withUsualAddress({ scenario, seed, options, run: inRealTime });
}

async function inRealTime(
  scenario: Scenario,
  seed: string,
  options: KafkaOptions,
): Promise<FinishedTrial> {
  const trace = options.trace || options.replayWith ? new KeptTrace() : null;
  const done = await finished(new Trial(kafka, scenario, seed, { ...options, trace }));
  const strain = done.experiment.commands!.strain(done.trial.times.chaosUs);
  return {
    ...done,
    facts: { ...done.facts, strain },
    measured: { ...done.measured, realTime: true },
  };
}

async function finished(trial: Trial): Promise<FinishedTrial> {
  const { experiment } = trial.running as KafkaRunning;
  const { services, commands } = experiment;
  const { facts, measured } = await finish(trial).finally(() => {
    for (const dependency of services?.context.dependencies.values() ?? []) dependency.dispose?.();
    return commands?.close();
  });
  if (services?.load.invalid) throw services.load.invalid;
  for (const [service, why] of deniedByTrial(experiment, trial.options as KafkaOptions))
    services!.context.findings.lacks.set(service, why);
  const lacks = services &&
    facts.violations?.length && { lacks: lacksOfServices(services.context) };
  const memory = facts.unchecked === outOfMemory && {
    unchecked: await whyOutOfMemory(experiment, (trial.options as KafkaOptions).memory!),
  };
  const added = settingWarnings(experiment, facts);
  const unchecked = {
    notChecked: notChecked(experiment.scenario, measured.exercised),
    ...foundIn(experiment.scenario),
    ...(added.length > 0 && {
      warnings: [...((measured as TrialResult).warnings ?? []), ...added],
    }),
    ...(commands?.whyInexact && { inexact: commands.whyInexact }),
    ...(commands?.snapshots?.size && { snapshots: true as const }),
    ...((trial.given as Scenario).snapshots && { asksForSnapshots: true as const }),
    ...(commands?.toolchain && { toolchain: commands.toolchain }),
  };
  return {
    trial,
    experiment,
    measured: { ...measured, ...unchecked },
    facts: { ...facts, ...lacks, ...memory },
  };
}

/** Decides the verdict. The violations of services have no stories yet. */
export function outcomeOf(done: FinishedTrial): TrialOutcome {
  const { trial, experiment } = done;
  const { history, services, findsPoints, commands } = experiment;
  const flows = services?.context.findings.flows;
  const responses = [...(services?.context.dependencies ?? [])].flatMap(([name, one]) =>
    one.responses ? [[name, one.responses]] : [],
  );
  return {
    ...(decide(done, gapsOf(done)) as Pick<TrialOutcome, keyof BaseOutcome>),
    history,
    ...(trial.running instanceof ApacheRunning && { nodeLogs: trial.running.nodes.logs }),
    ...(services?.handled.length && { handled: services.handled.map((one) => one.summary) }),
    ...(flows?.size && { flowFailures: flows }),
    ...(responses.length > 0 &&
      !commands?.whyInexact && { responses: Object.fromEntries(responses) }),
    ...(findsPoints && { survey: surveyOf(experiment, experiment.observer.processes) }),
  };
}
