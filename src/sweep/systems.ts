/** A scenario or plan with the field `system` is for a custom system. Any other is for Kafka. */

import type { SystemScenario, SystemScenarioInput } from '../harness/custom/schemas.ts';
import { customPlanSchema } from '../harness/custom/schemas.ts';
import { customSearch, systemScenario } from '../harness/custom/system.ts';
import type { BaseOutcome } from '../harness/run/execute.ts';
import type { TrialOptions } from '../harness/run/options.ts';
import { Trial } from '../harness/run/trial.ts';
import type { BasePlan, SchemaOfPlan } from '../harness/scenario/plan.ts';
import { planOfScenario } from '../harness/scenario/regression.ts';
import type { SearchRules } from '../harness/search/rules.ts';
import type { System } from '../harness/system.ts';
import type { TrialHistory } from '../kafka-services/history.ts';
import { whyRealTime } from '../processes/engine.ts';
import { withImages } from '../processes/images/with-images.ts';
import { checkCommands } from '../processes/launch.ts';
import { hasCommands } from '../services/context/machines.ts';
import type { ServerRunner } from '../services/context/real-server.ts';
import type { Survey } from '../services/explore/experiments.ts';
import type { KafkaOptions } from '../trial/run/experiment.ts';
import type { TrialResult } from '../trial/run/result.ts';
import type { ServiceScenarioInput } from '../trial/scenario/no-cluster.ts';
import type { Plan } from '../trial/scenario/plan.ts';
import { planSchemaOf } from '../trial/scenario/plan.ts';
import type { Scenario, ScenarioInput } from '../trial/scenario/scenario.ts';
import { scenario as kafkaScenario } from '../trial/scenario/validate.ts';
import { kafka } from '../trial/system.ts';

export type AnyScenario = Scenario | SystemScenario;
export type AnyScenarioInput =
  AnyScenario | ScenarioInput | ServiceScenarioInput | SystemScenarioInput;

const namesSystem = (given: unknown): boolean =>
  typeof given === 'object' && given !== null && 'system' in given;

export const isKafka = (given: AnyScenario): given is Scenario => !namesSystem(given);
export const isKafkaPlan = (plan: BasePlan): plan is Plan => !namesSystem(plan);

export const hasProcesses = (given: AnyScenario, { apache }: AnyOptions = {}): boolean =>
  isKafka(given) && (hasCommands(given) || apache !== undefined);

/** Whether the scenario's real processes run in real time, so that no seed replays. */
export const isRealTime = (given: AnyScenario): boolean =>
  hasProcesses(given) && whyRealTime(given as Scenario) !== null;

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
  readonly nodeLogs?: ReadonlyMap<string, readonly string[]>;
  readonly responses?: ServerRunner['recorded'];
}

export type AnyOptions = TrialOptions & Omit<KafkaOptions, 'coverage'>;

/** Throws InvalidInputError if the trial cannot run. Runs nothing. */
export function checkTrial(given: AnyScenario, seed: string, options: TrialOptions = {}): void {
  new Trial(systemOf(given), given, seed, options);
  if (isKafka(given)) checkCommands(withImages(given));
}
