/** A scenario or plan with the field `system` is for a custom system. Any other is for Kafka. */

import type { SystemScenario, SystemScenarioInput } from '../harness/custom/schemas.ts';
import { customPlanSchema } from '../harness/custom/schemas.ts';
import { customSearch, systemScenario } from '../harness/custom/system.ts';
import type { BaseOutcome } from '../harness/run/execute.ts';
import { execute } from '../harness/run/execute.ts';
import type { TrialOptions } from '../harness/run/options.ts';
import { Trial } from '../harness/run/trial.ts';
import type { BasePlan, SchemaOfPlan } from '../harness/scenario/plan.ts';
import { planOfScenario } from '../harness/scenario/regression.ts';
import type { SearchRules } from '../harness/search/rules.ts';
import type { System } from '../harness/system.ts';
import type { TrialHistory } from '../kafka-services/history.ts';
import { withImages } from '../processes/images/with-images.ts';
import { checkCommands } from '../processes/launch.ts';
import { realServers } from '../processes/lock-step/servers.ts';
import { whyRealTime } from '../processes/virtual/availability.ts';
import { hasCommands } from '../services/context/machines.ts';
import type { ServerRunner } from '../services/context/real-server.ts';
import type { Survey } from '../services/explore/experiments.ts';
import type { KafkaOptions } from '../trial/run/experiment.ts';
import type { TrialResult } from '../trial/run/result.ts';
import { expectedOn } from '../trial/scenario/apache-versions.ts';
import { hasCluster, type ServiceScenarioInput } from '../trial/scenario/no-cluster.ts';
import type { Plan } from '../trial/scenario/plan.ts';
import { planSchemaOf } from '../trial/scenario/plan.ts';
import type { Scenario, ScenarioInput } from '../trial/scenario/scenario.ts';
import { scenario as kafkaScenario } from '../trial/scenario/validate.ts';
import { kafka } from '../trial/system.ts';
import { UsageError } from './exit.ts';
import { runWithProcesses } from './processes.ts';
import { runLocated, runTrial } from './trial/steps.ts';

export type AnyScenario = Scenario | SystemScenario;
export type AnyScenarioInput =
  AnyScenario | ScenarioInput | ServiceScenarioInput | SystemScenarioInput;

const namesSystem = (given: unknown): boolean =>
  typeof given === 'object' && given !== null && 'system' in given;

export const isKafka = (given: AnyScenario): given is Scenario => !namesSystem(given);
export const isKafkaPlan = (plan: BasePlan): plan is Plan => !namesSystem(plan);

export const hasProcesses = (given: AnyScenario, { apache }: AnyOptions = {}): boolean =>
  isKafka(given) && (hasCommands(given) || apache !== undefined);

export const isRealTime = (given: AnyScenario, options: AnyOptions = {}): boolean =>
  hasProcesses(given, options) && whyRealTime(given as Scenario) !== null;

export const systemOf = (given: AnyScenario): System => (isKafka(given) ? kafka : given.system);

/** The seed under which a regression failed; null for another scenario. */
export const ownSeedOf = (given: AnyScenario): string | null =>
  planOfScenario(given, systemOf(given).planSchema)?.seed ?? null;

/** It needs no scenario, so the parent process never has to load a user's module. */
export const searchRulesOf = (plan: BasePlan): SearchRules =>
  isKafkaPlan(plan) ? kafka.search : customSearch;

export const schemaOfPlan: SchemaOfPlan = (json) =>
  namesSystem(json) ? customPlanSchema : planSchemaOf(json);

/**
 * Validates a scenario and fills in its defaults. Throws InvalidInputError naming each invalid
 * field.
 */
export function scenario(input: SystemScenarioInput): SystemScenario;
export function scenario(input: ServiceScenarioInput): Scenario;
export function scenario(input: ScenarioInput): Scenario;
export function scenario(input: AnyScenarioInput): AnyScenario {
  return anyScenario(input);
}

export const anyScenario = (input: AnyScenarioInput): AnyScenario =>
  namesSystem(input)
    ? systemScenario(input as SystemScenarioInput)
    : kafkaScenario(input as ScenarioInput);

/** The outcome of a trial of any system. Only Kafka has a history. */
export interface AnyOutcome extends BaseOutcome {
  readonly result: TrialResult;
  readonly history?: TrialHistory;
  readonly survey?: Survey;
  readonly replayDigest?: string;
  readonly nodeLogs?: ReadonlyMap<string, readonly string[]>;
  readonly responses?: ServerRunner['recorded'];
}

export type AnyOptions = TrialOptions & Omit<KafkaOptions, 'coverage'>;

/** With `locates`, a violation of a service names its source lines, which takes a second run. */
export function runAnyTrial(
  given: AnyScenario,
  seed: string,
  options: AnyOptions,
  locates = false,
): Promise<AnyOutcome> {
  if (options.rules !== undefined && !(isKafka(given) && hasCluster(given)))
    throw new UsageError('--bug: it applies to Kafka only');
  if (options.apache !== undefined && !(isKafka(given) && hasCluster(given)))
    throw new UsageError(`--kafka: ${given.name} has no Kafka cluster: remove the option`);
  const strict = options.strict === true || process.env.ORDEAL_STRICT === '1';
  const own = { servers: realServers, ...options, strict } as KafkaOptions;
  if (!isKafka(given))
    return execute(new Trial(given.system, given, seed, options)) as Promise<AnyOutcome>;
  const breaks = options.apache && expectedOn(options.apache.version, given.breaksOnApache);
  // An upgrade stops brokers in every seed, which the plan must allow for.
  const apache = options.apache?.upgrade && {
    ...given.apache,
    upgrade: given.apache?.upgrade ?? 'finalize',
  };
  const chosen =
    breaks || apache
      ? ({ ...withImages(given), ...(breaks && { breaks }), ...(apache && { apache }) } as Scenario)
      : withImages(given);
  // The wrong steps that lead to an expected bug of Kafka stay suspicions.
  const run = (all: KafkaOptions): Promise<AnyOutcome> =>
    (locates ? runLocated : runTrial)(
      chosen,
      seed,
      breaks ? { ...all, guaranteesOnly: true } : all,
    );
  return hasProcesses(given, options) ? runWithProcesses(given, own, run) : run(own);
}

/** Throws InvalidInputError if the trial cannot run. Runs nothing. */
export function checkTrial(given: AnyScenario, seed: string, options: TrialOptions = {}): void {
  new Trial(systemOf(given), given, seed, options);
  if (isKafka(given)) checkCommands(withImages(given));
}
