/** Kafka as a system under test. */

import { InvalidInputError } from '../harness/scenario/input-error.ts';
import type { System } from '../harness/system.ts';
import { checkClient } from '../kafka-suite/run/foreign-clients.ts';
import { abilitiesOf } from '../services/commands/abilities.ts';
import { checkEntries } from '../services/machines/lifecycle.ts';
import { propertyNames } from './checks/registry.ts';
import { Coverage } from './coverage/coverage.ts';
import { generatePlan } from './generate/plan.ts';
import { ApacheRunning } from './phases/apache-running.ts';
import { KafkaRunning } from './phases/running.ts';
import { ServicesRunning } from './phases/services-running.ts';
import type { KafkaOptions } from './run/experiment.ts';
import { checkPlan, checkScenario } from './scenario/check-plan.ts';
import { kafkaFieldProblems } from './scenario/needs-kafka.ts';
import { hasCluster, isPlanWithoutKafka } from './scenario/no-cluster.ts';
import type { Plan } from './scenario/plan.ts';
import { configured, planSchema } from './scenario/plan.ts';
import type { Scenario } from './scenario/scenario.ts';
import { kafkaSearch } from './search/rules.ts';

export const kafka: System<Scenario, Plan> = {
  planSchema,
  validate: checkScenario,
  generatePlan: (scenario, seed, random, options?: KafkaOptions) =>
    generatePlan(scenario, seed, random, options),
  configure(scenario, plan, options?: KafkaOptions) {
    if ('system' in plan)
      throw new InvalidInputError(`system: the plan is for "${plan.system}", not for Kafka`);
    const [refused] = hasCluster(scenario) ? [] : kafkaFieldProblems(plan);
    if (refused !== undefined) throw new InvalidInputError(`the plan's ${refused}`);
    if (scenario.workload.producers > 0 && isPlanWithoutKafka(plan))
      throw new InvalidInputError('workload: the plan has none, and the scenario needs it: add it');
    const whole = configured(scenario, plan, abilitiesOf(options?.engine));
    checkPlan(whole, plan);
    checkClient(whole);
    checkEntries(whole);
    return whole;
  },
  create(trial, options: KafkaOptions) {
    if (options.apache) return new ApacheRunning(trial, options);
    if (hasCluster(trial.scenario)) return new KafkaRunning(trial, options);
    return new ServicesRunning(trial, options);
  },
  builtInProperties: propertyNames,
  isOwn: (scenario, property) =>
    (scenario as Scenario).checks.properties.some(({ sentence }) => sentence === property.sentence),
  createCoverage: () => new Coverage(),
  search: kafkaSearch,
};
