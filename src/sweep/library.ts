/**
 * The library: trials, sweeps, hunts, shrinks and explanations in this process, one trial at a
 * time. The commands run the same code on worker processes, which they can kill.
 */

import type { SystemScenarioInput } from '../harness/custom/schemas.ts';
import type { TrialOptions } from '../harness/run/options.ts';
import { verdictWithoutGaps } from '../harness/run/result.ts';
import { InvalidInputError } from '../harness/scenario/input-error.ts';
import type { BasePlan } from '../harness/scenario/plan.ts';
import { readPlanJson } from '../harness/scenario/plan.ts';
import type { Explanation } from '../harness/search/explain/explanation.ts';
import { describeFailure } from '../report/terminal.ts';
import { timeOf } from '../report/text/words.ts';
import type { TrialOutcome } from '../trial/run/outcome.ts';
import type { TrialResult } from '../trial/run/result.ts';
import type { ServiceScenarioInput } from '../trial/scenario/no-cluster.ts';
import type { Plan } from '../trial/scenario/plan.ts';
import type { Scenario, ScenarioInput } from '../trial/scenario/scenario.ts';
import { failureOf } from '../trial/search/shrink/signature.ts';
import { UsageError } from './exit.ts';
import { explainFailure, hitsNodes, needsExactReplays } from './explain/explain-failure.ts';
import { leavesHuntIncomplete } from './hunt/gaps.ts';
import type { Found } from './hunt/search.ts';
import { runSearch } from './hunt/search.ts';
import { shrinkFailure } from './shrink/shrink-failure.ts';
import type { AnyOutcome, AnyScenario, AnyScenarioInput } from './systems.ts';
import { anyScenario, isRealTime, ownSeedOf, schemaOfPlan } from './systems.ts';
import type { TrialRunner } from './trial/request.ts';
import { runRequest } from './trial/run-request.ts';
import { runSweep } from './trial/sweep.ts';
import { timedTrial } from './trial/timed-trial.ts';

export interface TrialInput {
  /** Determines all random choices. Default: the seed of the plan, or 1. */
  readonly seed?: string | number;
  /** A saved or edited plan to use instead of generating one from the seed. */
  readonly plan?: Plan | BasePlan;
  /** Whether a suspicion fails the trial. `ORDEAL_STRICT=1` makes every trial strict. */
  readonly strict?: boolean | undefined;
  /** Whether a gap makes a trial inconclusive. Default: the scenario's `complete`. */
  readonly complete?: boolean | undefined;
  /** Aborts the trial, which then rejects with the signal's reason. */
  readonly signal?: AbortSignal;
}

/**
 * Runs one trial. The same scenario, seed and plan give the same result, unless that result is
 * `inexact`. Throws InvalidInputError for an invalid scenario or plan.
 */
export function trial(given: SystemScenarioInput, input?: TrialInput): Promise<AnyOutcome>;
export function trial(
  given: Scenario | ScenarioInput | ServiceScenarioInput,
  input?: TrialInput,
): Promise<TrialOutcome>;
export function trial(given: AnyScenarioInput, input?: TrialInput): Promise<AnyOutcome> {
  return anyTrial(given, input);
}

export async function anyTrial(
  given: AnyScenarioInput,
  { seed, plan, signal, strict = false, complete }: TrialInput = {},
): Promise<AnyOutcome> {
  signal?.throwIfAborted();
  let end = (): void => {};
  const watch: TrialOptions['watch'] = (_, stop) => {
    end = () => stop(new Error('the trial was aborted'));
  };
  const abort = (): void => end();
  signal?.addEventListener('abort', abort);
  try {
    const options = { plan: checkedPlan(plan), watch, strict, complete };
    const scenario = anyScenario(given);
    const { outcome } = await timedTrial(scenario, seedOf(scenario, seed, plan), options, {
      locates: true,
    });
    // An abort during the replay of a failure ends only that replay.
    signal?.throwIfAborted();
    return outcome;
  } catch (error) {
    signal?.throwIfAborted();
    throw error;
  } finally {
    signal?.removeEventListener('abort', abort);
  }
}

export interface HuntOptions extends Pick<TrialInput, 'strict' | 'complete'> {
  /** Maximum number of trials. */
  readonly trials: number;
  readonly seed?: number;
}

/**
 * Runs a coverage-guided search. Returns the first failing trial with its plan, or null. Rejects if
 * a check throws, `complete` finds a gap or no trial is conclusive, because null would then claim
 * too much.
 */
export function hunt(given: SystemScenarioInput, options: HuntOptions): Promise<AnyOutcome | null>;
export function hunt(
  given: Scenario | ScenarioInput | ServiceScenarioInput,
  options: HuntOptions,
): Promise<TrialOutcome | null>;
export async function hunt(
  given: AnyScenarioInput,
  { trials, seed = 1, strict = 'swarm' in given && given.swarm, complete }: HuntOptions,
): Promise<AnyOutcome | null> {
  const { runner, name, interrupted } = inProcess(given, strict, complete);
  const failed: Found[] = [];
  let hasPassed = false;
  let reason: string | null = null;
  let incomplete: TrialResult | undefined;
  await runSearch({
    runner,
    seed,
    interrupted,
    isGuided: true,
    corpus: [],
    allowsTrialAfter: ({ failure }) => failure === null,
    scenarios: [{ name, file: name }],
    budget: { trials, wallMs: Infinity },
    onRound(round) {
      failed.push(...round.filter(({ failure }) => failure !== null));
      incomplete ??= round.map(({ record }) => record).find(leavesHuntIncomplete);
      hasPassed ||= round.some(({ record }) => record.verdict === 'pass');
      reason ??= round.find(({ record }) => record.reason !== null)?.record.reason ?? null;
      const { record } =
        round.find((one) => verdictWithoutGaps(one.record) !== 'pass' && one.record.failedChecks) ??
        {};
      if (failed.length === 0 && record) throw new Error(`seed ${record.seed}: ${record.reason}`);
      return failed.length > 0;
    },
    onError(_, error) {
      throw error;
    },
  });
  const [first] = failed;
  if (first === undefined && incomplete)
    throw new Error(`seed ${incomplete.seed}: ${incomplete.reason}`);
  if (first === undefined && !hasPassed)
    throw new Error(`no trial of ${name} was conclusive: ${reason ?? 'none ran'}`);
  // A search stops a trial at its first violation.
  return first === undefined
    ? null
    : anyTrial(given, { seed: first.record.seed, plan: first.plan, strict, complete });
}

export interface RunOptions extends Pick<TrialInput, 'strict' | 'complete'> {
  /** A count (seeds 1 to n) or a list of seeds. */
  readonly seeds: number | readonly (number | string)[];
}

/** Runs one trial for each seed, and returns their results in that order. */
export async function run(
  given: AnyScenarioInput,
  { seeds, strict, complete }: RunOptions,
): Promise<TrialResult[]> {
  const { runner, name, interrupted } = inProcess(given, strict, complete);
  const all = typeof seeds === 'number' ? Array.from({ length: seeds }, (_, i) => i + 1) : seeds;
  if (all.length === 0) throw new InvalidInputError('seeds: give at least one seed');
  const results: TrialResult[] = [];
  await runSweep({
    runner,
    interrupted,
    requests: all.map((seed) => ({ scenario: name, name, seed: String(seed), locates: true })),
    stopped: () => false,
    onResponse: ({ record }) => results.push(record),
  });
  return results;
}

export interface ShrinkOptions extends Pick<TrialInput, 'seed' | 'plan' | 'strict'> {
  /** Maximum number of smaller plans to try. Default: 1,000. */
  readonly runs?: number;
}

/**
 * Reduces a failing trial to a small plan that violates the same property in the same way. Returns
 * that plan's outcome, or null if the trial violates nothing.
 */
export async function shrink(
  given: AnyScenarioInput,
  { plan, seed: asked, runs = 1_000, strict }: ShrinkOptions = {},
): Promise<AnyOutcome | null> {
  const { runner, name, interrupted } = inProcess(given, strict);
  const seed = seedOf(anyScenario(given), asked, plan);
  const subject = { scenario: name, seed, plan: checkedPlan(plan), bug: null };
  const shrunk = await shrinkFailure(runner, subject, { runs, wallMs: Infinity, interrupted });
  return shrunk === null ? null : anyTrial(given, { seed, plan: shrunk.plan, strict });
}

export interface ExplainOptions extends ShrinkOptions {
  /** Alternative futures to try from each moment of the failure. Default: 0. */
  readonly futures?: number;
}

export interface Explained extends Explanation {
  /** The shrunk trial that the explanation is about. */
  readonly outcome: AnyOutcome;
}

/**
 * With an outcome, formats its violations, their evidence, and how to rerun the trial. With a
 * scenario and options, shrinks a failure and finds the faults and settings that it depends on; the
 * result is null if the trial violates nothing.
 */
export function explain(
  given: AnyScenarioInput,
  options: ExplainOptions,
): Promise<Explained | null>;
export function explain(outcome: TrialOutcome | AnyOutcome): string;
export function explain(
  given: AnyOutcome | AnyScenarioInput,
  options: ExplainOptions = {},
): string | Promise<Explained | null> {
  if (!('result' in given)) return explainScenario(given, options);
  const { result, plan } = given;
  return describeFailure(
    result,
    `trial(scenario, { seed: '${result.seed}', plan${result.strict ? ', strict: true' : ''} }), plan: ${JSON.stringify(plan)}`,
  );
}

async function explainScenario(
  given: AnyScenarioInput,
  options: ExplainOptions,
): Promise<Explained | null> {
  if (isRealTime(anyScenario(given))) throw new InvalidInputError(needsExactReplays);
  const outcome = await shrink(given, options);
  if (outcome === null) return null;
  const { runner, name } = inProcess(given, options.strict);
  const { plan, result } = outcome;
  const { property, evidence } = failureOf(result, anyScenario(given).mayBreak)!;
  const times = [outcome.chaosUs, ...evidence.flatMap((one) => timeOf(one) ?? [])];
  const momentsUs = [...new Set(times)].filter((atUs) => atUs >= 0).sort((a, b) => a - b);
  const subject = {
    scenario: name,
    seed: result.seed,
    plan,
    property,
    isExpected: result.expected !== null,
  };
  const asked = {
    momentsUs,
    futures: options.futures ?? 0,
    hitsNodes: hitsNodes(result),
    onStep() {},
  };
  return { ...(await explainFailure(runner, subject, asked)), outcome };
}

/** Runs every request in this process, one at a time, on the given scenario. */
function inProcess(
  given: AnyScenarioInput,
  strict?: boolean,
  complete?: boolean,
): {
  runner: TrialRunner;
  name: string;
  interrupted: AbortSignal;
} {
  const scenario = anyScenario(given);
  let previous: Promise<unknown> = Promise.resolve();
  const run: TrialRunner['run'] = (request) => {
    const response = previous.then(() => runRequest({ ...request, scenario, strict, complete }));
    previous = response.catch(() => {});
    return response.catch((error: unknown) => {
      throw error instanceof UsageError ? new InvalidInputError(error.message) : error;
    });
  };
  return {
    runner: { count: 1, run },
    name: scenario.name,
    interrupted: new AbortController().signal,
  };
}

/** As in the commands, a plan and a regression run under the seed with which they were found. */
const seedOf = (scenario: AnyScenario, seed: TrialInput['seed'], plan?: BasePlan): string =>
  String(seed ?? plan?.seed ?? ownSeedOf(scenario) ?? 1);

const checkedPlan = (plan: BasePlan | undefined): BasePlan | null =>
  plan ? readPlanJson(schemaOfPlan, plan, 'option').plan : null;
