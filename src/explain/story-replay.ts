/**
 * Replays a failure with instrumented service code, to get source lines, and with broker checks.
 */

import { differingResponse } from '../services/context/recording.ts';
import type { TraceSink } from '../sim/trace.ts';
import { runOnce } from '../trial/once/once.ts';
import { changed } from '../trial/once/rerun.ts';
import { checksBrokers } from '../trial/phases/create-checks.ts';
import type { FinishedTrial, KafkaOptions } from '../trial/run/experiment.ts';
import type { TrialResult, ViolationReport } from '../trial/run/result.ts';
import { isOfFlow } from '../trial/search/shrink/signature.ts';
import { control } from '../trial/steps/control.ts';
import { explained, failed, hasStory } from '../trial/steps/stories.ts';
import { responsesOf, verdict } from '../trial/steps/verdict.ts';

/**
 * Returns `replay` if replaying the trial would add source lines or broker checks to its result.
 * Otherwise returns `stories` if `explain` should verify the violations' explanations, or `none`.
 */
export function needsReplay(
  { start: { scenario, options }, experiment }: FinishedTrial,
  { violations }: TrialResult,
): 'replay' | 'stories' | 'none' {
  // On Apache Kafka, a replay would add no broker checks, so only verify the explanations.
  if (options.apache) return 'stories';
  if (violations.length > 0 && !checksBrokers(scenario, options)) return 'replay';
  const hasCode = Object.values(scenario.machines).some(({ entry }) => entry !== undefined);
  if (hasCode && violations.some(hasStory) && !experiment.findsPoints)
    return options.callSites ? 'stories' : 'replay';
  return experiment.commands ? 'stories' : 'none';
}

/**
 * Replays the trial, and returns `result` with the replay's explanations and extra findings merged
 * in. `digest` is the replay's hash, or null if it threw or had other violations. Never rejects.
 */
export async function replayed(
  done: FinishedTrial,
  result: TrialResult,
  trace: TraceSink | null,
): Promise<{ result: TrialResult; digest: string | null }> {
  let second: TrialResult;
  try {
    const start = changed(done.start, { options: { ...replayOptions(done), trace } });
    second = verdict(await control(await runOnce(start))).result;
  } catch (error) {
    const warned = explained(result, failed(done.start.scenario.name, 'the replay', error));
    return { result: warned, digest: null };
  }
  // Discard a replay whose violations differ. That can happen if a scenario's callback keeps state,
  // or if a service sends its stack traces, which instrumentation changes.
  if (factsOf(second) !== factsOf(result)) return { result, digest: null };
  const stories = second.violations.filter(hasStory);
  const known = foundIn(result).map(({ property }) => property);
  const located = explained(result, {
    suspicions: foundIn(second).filter(({ property }) => !known.includes(property)),
    accounts: result.violations.map((one) => (hasStory(one) ? stories.shift() : undefined)),
    warnings: second.warnings?.filter(({ detail }) => detail === differingResponse) ?? [],
  });
  return { result: located, digest: second.digest };
}

function replayOptions(done: FinishedTrial): KafkaOptions {
  const { servers } = done.start.options;
  const recorded = responsesOf(done);
  return {
    purpose: 'the replay for its story',
    coverage: null,
    recordDigests: false,
    plan: done.trial.plan,
    callSites: true,
    brokerChecks: true,
    // Give the replay the recorded responses of real database servers. If the first run used live
    // servers, run them again too, to detect responses that differ.
    ...(servers &&
      recorded && { servers: { ...servers, recorded, compares: servers.recorded === undefined } }),
  };
}

const foundIn = ({ violations, suspicions = [] }: TrialResult): ViolationReport[] => [
  ...violations,
  ...suspicions,
];

const factsOf = ({ violations }: TrialResult): string =>
  JSON.stringify(
    violations
      .filter(hasStory)
      .map(({ property, at, about }) =>
        isOfFlow({ property }) ? [property, about.flow, about.count] : [property, at, about.cause],
      ),
  );
