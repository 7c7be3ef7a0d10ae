/** Runs trials of Kafka scenarios. */

import type { BaseOutcome } from '../../harness/run/execute.ts';
import { execute } from '../../harness/run/execute.ts';
import { Trial } from '../../harness/run/trial.ts';
import type { TrialHistory } from '../../kafka-services/history.ts';
import { stopTrackingSites } from '../../node-runtime/probe/current-site.ts';
import type { FlowFailure } from '../../services/checks/findings.ts';
import type { RunningDependency } from '../../services/dependency.ts';
import type { Survey } from '../../services/explore/experiments.ts';
import { surveyOf } from '../../services/explore/survey.ts';
import { differingResponse, type Responses } from '../../services/lock-step/recording.ts';
import { whySimulatedOnly } from '../apache/limits.ts';
import type { Plan } from '../scenario/plan.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { isOfFlow } from '../search/shrink/signature.ts';
import { outOfMemory, whyOutOfMemory } from '../services/memory.ts';
import { kafka } from '../system.ts';
import { ApacheRunning } from './apache-running.ts';
import { checksBrokers } from './create-checks.ts';
import type { KafkaOptions } from './experiment.ts';
import { withoutNeedlessFaults } from './needless-faults.ts';
import { inRealTime, KeptTrace } from './real-time.ts';
import type { TrialResult } from './result.ts';
import type { KafkaRunning } from './running.ts';
import { withoutUnprovided } from './unprovided.ts';
import { withUsualAddress } from './usual-address.ts';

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
  /** By machine, what its real server responded in lock-step. */
  readonly responses?: Readonly<Record<string, Responses>>;
  /** By machine, the last output of its node of Apache Kafka. */
  readonly nodeLogs?: ReadonlyMap<string, readonly string[]>;
}

/**
 * Throws InvalidInputError for a plan that does not fit. An exception of a node or client violates
 * a property; any other is thrown.
 */
export async function runTrial(
  scenario: Scenario,
  seed: string,
  options: KafkaOptions = {},
): Promise<TrialOutcome> {
  const isSkipped = options.apache !== undefined && whySimulatedOnly(scenario) !== null;
  if (options.commands === undefined || isSkipped)
    return outcomeOf(new Trial(kafka, scenario, seed, options));
  const { outcome, result, trace } = await withUsualAddress(scenario, async (given) => {
    const trace = options.trace || options.replayWith ? new KeptTrace() : null;
    const trial = new Trial(kafka, given, seed, { ...options, trace });
    const { experiment } = trial.running as KafkaRunning;
    const outcome = await outcomeOf(trial);
    const result = inRealTime(
      outcome.result,
      experiment.commands!.strain(outcome.chaosUs),
      scenario.mayBreak,
    );
    return { experiment, outcome, result, trace };
  });
  const sink =
    options.trace ?? (result.violations.length > 0 && options.replayWith?.(result)?.trace);
  if (!sink) return { ...outcome, result };
  for (const entry of trace!.entries) sink.write(entry);
  return { ...outcome, result, replayDigest: result.digest };
}

async function outcomeOf(trial: Trial): Promise<TrialOutcome> {
  const { experiment } = trial.running as KafkaRunning;
  const { history, services, findsCallSites, findsPoints, commands } = experiment;
  const dependencies = services?.context.dependencies ?? new Map<string, RunningDependency>();
  const outcome = await execute(trial).finally(() => {
    if (findsCallSites) stopTrackingSites();
    for (const dependency of dependencies.values()) dependency.dispose?.();
    return commands?.close();
  });
  const given = outcome.result as TrialResult;
  const result =
    services === null ? given : withoutUnprovided(given, services.context, experiment.scenario);
  const reason =
    result.reason === outOfMemory
      ? await whyOutOfMemory(experiment, (trial.options as KafkaOptions).memory!)
      : result.reason;
  const flows = services?.context.findings.flows;
  const responses = [...dependencies].flatMap(([name, one]) =>
    one.responses ? [[name, one.responses]] : [],
  );
  return {
    ...outcome,
    plan: outcome.plan as TrialOutcome['plan'],
    result: { ...result, reason },
    history,
    ...(trial.running instanceof ApacheRunning && { nodeLogs: trial.running.nodes.logs }),
    ...(flows?.size && { flowFailures: flows as TrialOutcome['flowFailures'] }),
    ...(responses.length > 0 && !commands && { responses: Object.fromEntries(responses) }),
    ...(findsPoints && { survey: surveyOf(experiment, experiment.observer.processes) }),
  } as TrialOutcome;
}

/**
 * Like `runTrial`, but a failure of a service is run again with instrumented code and the brokers'
 * own checks. Its violations then name source lines, and a bug of a broker is reported as such.
 */
export async function runLocated(
  scenario: Scenario,
  seed: string,
  options: KafkaOptions,
): Promise<TrialOutcome> {
  // A trial in real time cannot be run again, so its only run records the source lines.
  if (options.commands) return runTrial(scenario, seed, { ...options, callSites: true });
  const outcome = await runTrial(scenario, seed, options);
  const { result } = outcome;
  const hasCode = Object.values(scenario.machines).some(({ entry }) => entry !== undefined);
  const isOfService = result.violations.some(({ evidence }) => evidence[0]?.is === 'service');
  const lacksLines = hasCode && isOfService && outcome.survey === undefined;
  const lacksChecks = result.violations.length > 0 && !checksBrokers(scenario, options);
  if (!lacksLines && !lacksChecks) return outcome;
  const plain = { ...options, trace: null, coverage: null, recordDigests: false, callSites: false };
  const pruned = (told: TrialResult): Promise<TrialResult> =>
    withoutNeedlessFaults(told, outcome.plan, (plan) =>
      runTrial(scenario, seed, { ...plain, plan }),
    );
  if (options.callSites && !lacksChecks) return { ...outcome, result: await pruned(result) };
  const more = options.replayWith?.(result);
  if (more === null) return outcome;
  const { servers } = options;
  const again = {
    ...options,
    trace: more?.trace ?? null,
    coverage: null,
    recordDigests: false,
    callSites: true,
    brokerChecks: true,
    // The server runs again only if it has run, to show whether its responses repeat.
    ...(servers &&
      outcome.responses && {
        servers: {
          ...servers,
          recorded: outcome.responses,
          compares: servers.recorded === undefined,
        },
      }),
  };
  const second = (await runTrial(scenario, seed, again)).result;
  const { violations, verdict, reason, digest } = second;
  const differed = second.warnings?.filter(({ detail }) => detail === differingResponse) ?? [];
  const warnings = differed.length > 0 && { warnings: [...(result.warnings ?? []), ...differed] };
  // A callback that keeps state, or a service that sends its stacks, can make it another run.
  const factsOf = (all: typeof violations): string =>
    JSON.stringify(
      all
        .filter(({ evidence }) => evidence[0]?.is === 'service')
        .map(({ property, at, about }) =>
          isOfFlow({ property })
            ? [property, about.flow, about.count]
            : [property, at, about.cause],
        ),
    );
  if (violations.length === 0 || factsOf(violations) !== factsOf(result.violations)) return outcome;
  const located = { ...result, violations, verdict, reason, ...warnings };
  // A known failure is not shown again, so its story is not worth further trials.
  const isShown = more === undefined || 'trace' in more;
  return {
    ...outcome,
    result: isShown ? await pruned(located) : located,
    ...(more && { replayDigest: digest }),
  };
}
