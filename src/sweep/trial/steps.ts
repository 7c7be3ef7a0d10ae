/** Runs a trial to its verdict, and then explains its violations. */

import { controlsOf } from '../../explain/controls.ts';
import { testedByControls } from '../../explain/fault-control.ts';
import { faultsIn } from '../../explain/needed-fault.ts';
import { processLines } from '../../explain/process-lines.ts';
import { withSettings } from '../../explain/settings/settings.ts';
import { differingResponse } from '../../services/context/recording.ts';
import { compared } from '../../trial/controls/same-inputs.ts';
import { rerun } from '../../trial/once/rerun.ts';
import { checksBrokers } from '../../trial/phases/create-checks.ts';
import type { FinishedTrial, KafkaOptions } from '../../trial/run/experiment.ts';
import { finishTrial, outcomeOf, runOnce, type TrialOutcome } from '../../trial/run/outcome.ts';
import type { TrialResult, ViolationReport } from '../../trial/run/result.ts';
import type { KeptTrace } from '../../trial/run/wiring.ts';
import type { Scenario } from '../../trial/scenario/scenario.ts';
import { failureOf, isOfFlow } from '../../trial/search/shrink/signature.ts';
import { finishRegression } from '../../trial/steps/regression.ts';
import { explained, failed, storiesOf } from '../../trial/steps/stories.ts';

/** Throws InvalidInputError for a plan that does not fit. */
export const runTrial = async (
  scenario: Scenario,
  seed: string,
  options: KafkaOptions = {},
): Promise<TrialOutcome> =>
  withStories(await finishTrial(scenario, seed, { ...options, ...telling }), options);

const telling: KafkaOptions = { withStories: (done) => withStories(done).result };

export function withStories(done: FinishedTrial, options: KafkaOptions = {}): TrialOutcome {
  const outcome = outcomeOf(done);
  const findings = done.experiment.services?.context.findings;
  const result = explained(outcome.result, storiesOf(outcome.result, findings));
  // A trial in real time cannot be replayed for its trace, so it has kept one.
  const sink =
    result.realTime &&
    (options.trace ?? (result.violations.length > 0 && options.replayWith?.(result)?.trace));
  if (!sink) return { ...outcome, result };
  for (const entry of (done.trial.options.trace as KeptTrace).entries) sink.write(entry);
  return { ...outcome, result, replayDigest: result.digest };
}

const isOfService = ({ evidence }: ViolationReport): boolean => evidence[0]?.is === 'service';

/**
 * Like `runTrial`, but a regression tries its situation, and a failure of a service is run again
 * with instrumented code and the brokers' own checks. Its violations then name source lines.
 */
export async function runLocated(
  scenario: Scenario,
  seed: string,
  given: KafkaOptions,
): Promise<TrialOutcome> {
  // A trial in real time cannot be run again, so its only run records the source lines.
  const options = given.isRealTime ? { ...given, callSites: true } : given;
  const done = await finishRegression(scenario, seed, { ...options, ...telling });
  const { survey, ...bare } = withStories(done, options);
  const outcome = survey && !bare.result.regression ? { ...bare, survey } : bare;
  const { result } = outcome;
  const hasCode = Object.values(scenario.machines).some(({ entry }) => entry !== undefined);
  const lacksLines = hasCode && result.violations.some(isOfService) && survey === undefined;
  const lacksChecks = result.violations.length > 0 && !checksBrokers(scenario, options);
  if (options.isRealTime) return outcome;
  // No explanation is needed yet: the plan that was found is replayed next.
  if (options.failedOn && result.regression) return outcome;
  options.onVerdict?.(outcome);
  const tested = (told: TrialResult): Promise<TrialResult> =>
    withTests(scenario, done, told).catch((error: Error) =>
      explained(told, failed(scenario.name, 'a control', error)),
    );
  if (!(options.apache || lacksLines || lacksChecks))
    return done.experiment.commands ? { ...outcome, result: await tested(result) } : outcome;
  // A replay on Apache Kafka would check no broker.
  if (options.apache || (options.callSites && !lacksChecks))
    return { ...outcome, result: await tested(result) };
  const more = options.replayWith?.(result);
  if (more === null) return outcome;
  const { servers } = options;
  const again = {
    purpose: 'the replay for its story',
    coverage: null,
    recordDigests: false,
    plan: done.trial.plan,
    trace: more?.trace ?? null,
    callSites: true,
    brokerChecks: true,
    isConfirmed: () => true,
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
  const replay = await rerun({ scenario, seed, options, run: finishTrial }, { options: again });
  if (replay instanceof Error)
    return { ...outcome, result: explained(result, failed(scenario.name, 'the replay', replay)) };
  const second = withStories(replay, again).result;
  // A callback that keeps state, or a service that sends its stacks, can make it another run.
  if (factsOf(second) !== factsOf(result)) return outcome;
  const stories = second.violations.filter(isOfService);
  const known = foundIn(result).map(({ property }) => property);
  const located = explained(result, {
    suspicions: foundIn(second).filter(({ property }) => !known.includes(property)),
    accounts: result.violations.map((one) => (isOfService(one) ? stories.shift() : undefined)),
    warnings: second.warnings?.filter(({ detail }) => detail === differingResponse) ?? [],
  });
  // A known failure is not shown again, so its story is not worth further trials.
  const isShown = more === undefined || 'trace' in more;
  const { needsFault } = (isShown ? await compared(scenario, done, runOnce, true) : done).measured;
  return {
    ...outcome,
    result: {
      ...(isShown ? await tested(located) : located),
      ...(needsFault !== undefined && { needsFault }),
    },
    ...(more && { replayDigest: second.digest }),
  };
}

/** Tests the stories with controls, and adds the lines of real processes and of settings. */
async function withTests(
  scenario: Scenario,
  done: FinishedTrial,
  told: TrialResult,
): Promise<TrialResult> {
  const { context } = done.experiment.services ?? {};
  if (context === undefined) return told;
  const accounts: (ViolationReport | undefined)[] = [];
  // A search on Apache Kafka would take minutes. `limp` is a fault that no control cuts off.
  const searches =
    !(done.trial.options as KafkaOptions).apache &&
    !done.experiment.plan.limp &&
    done.measured.needsFault !== false;
  const all = faultsIn(told.faults, context.disturbances(0, context.now()));
  const shown = failureOf(told, scenario.mayBreak);
  for (const one of told.violations) {
    const controls = controlsOf(scenario, done, one);
    const subject = { scene: context, controls, faults: searches && one === shown ? all : [] };
    accounts.push(isOfService(one) ? await testedByControls(one, subject) : undefined);
  }
  const proven = explained(told, { accounts });
  const located = explained(proven, await processLines(scenario, done, proven));
  return explained(located, {
    accounts: located.violations.map((one) =>
      isOfService(one) ? withSettings(one, context) : one,
    ),
  });
}

const foundIn = ({ violations, suspicions = [] }: TrialResult): ViolationReport[] => [
  ...violations,
  ...suspicions,
];

const factsOf = ({ violations }: TrialResult): string =>
  JSON.stringify(
    violations
      .filter(isOfService)
      .map(({ property, at, about }) =>
        isOfFlow({ property }) ? [property, about.flow, about.count] : [property, at, about.cause],
      ),
  );
