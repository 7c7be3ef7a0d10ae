/**
 * One trial: warm-up, chaos, healing, calm, final reading, verdict. Everything in it is decided by
 * scenario, seed and plan; the result and its digest are the same each time and on each runtime.
 */

import type { Scenario } from '../../kafka-suite/config/scenario.ts';
import { EndsEarly, Experiment, type TrialOptions } from '../../kafka-suite/run/experiment.ts';
import { stopTrackingSites } from '../../node-runtime/probe/current-site.ts';
import { conclude, type TrialOutcome } from './conclude.ts';
import { Inconclusive, runPhases } from './phases.ts';

export type { TrialOptions, TrialOutcome };

/**
 * Throws InvalidInputError for a plan that does not fit, and what the trial's own code threw: a bug
 * in us. What a node or a client threw breaks a property.
 */
export async function runTrial(
  scenario: Scenario,
  seed: string,
  options: TrialOptions = {},
): Promise<TrialOutcome> {
  const experiment = new Experiment(scenario, seed, options);
  const endListening = experiment.listen();
  try {
    return conclude(experiment, await whyNotCarriedOut(experiment));
  } finally {
    endListening();
  }
}

/**
 * Like `runTrial`, but a violation of a service names the lines of its code. They come from a second
 * run with instrumented code, so a trial that passes costs nothing extra.
 */
export async function runLocated(
  scenario: Scenario,
  seed: string,
  options: TrialOptions,
): Promise<TrialOutcome> {
  const outcome = await runTrial(scenario, seed, options);
  const { result } = outcome;
  const hasCode = Object.values(scenario.machines).some(({ entry }) => entry !== undefined);
  const isOfService = result.violations.some(({ evidence }) => evidence[0]?.is === 'service');
  if (!hasCode || !isOfService) return outcome;
  const again = { ...options, trace: null, coverage: null, recordDigests: false, callSites: true };
  const { violations } = (await runTrial(scenario, seed, again).finally(stopTrackingSites)).result;
  // A callback that keeps state, or a service that sends its stacks, can make it another run.
  const factsOf = (all: typeof violations): string =>
    JSON.stringify(all.map(({ property, at, about }) => [property, at, about.cause]));
  if (factsOf(violations) !== factsOf(result.violations)) return outcome;
  return { ...outcome, result: { ...result, violations } };
}

/**
 * Throws InvalidInputError for what only cluster and plan together tell, such as a target that
 * nobody can be. Runs nothing.
 */
export function checkTrial(scenario: Scenario, seed: string, options: TrialOptions = {}): void {
  new Experiment(scenario, seed, options);
}

/** Runs it; answers null where it could be carried out. */
async function whyNotCarriedOut(experiment: Experiment): Promise<string | null> {
  try {
    await runPhases(experiment);
    return null;
  } catch (error) {
    if (error instanceof Inconclusive) return error.message;
    if (error instanceof EndsEarly) return null;
    throw error;
  }
}
