/** Validates a scenario for Kafka. */

import { explain, invalidScenario } from '../../harness/scenario/input-error.ts';
import { withUpgradeStep } from '../../stored/names.ts';
import { upgradedRegression } from '../../stored/plan.ts';
import { kafkaFieldProblems } from './needs-kafka.ts';
import { isSame, type ServiceScenarioInput, withoutKafka } from './no-cluster.ts';
import { relationProblems } from './relations.ts';
import type { Scenario, ScenarioInput } from './scenario.ts';
import { scenarioSchema } from './scenario.ts';
import { withServiceDefaults } from './service-fields.ts';

/**
 * Validates a scenario and fills in its defaults. Throws InvalidInputError naming each invalid
 * field.
 */
export function scenario(input: ScenarioInput | ServiceScenarioInput): Scenario {
  const lacksCluster = input?.cluster === false || isSame(input?.cluster, withoutKafka.cluster);
  const refused = lacksCluster ? kafkaFieldProblems(input) : [];
  if (refused.length > 0) throw invalidScenario(input, refused);
  const given = lacksCluster ? { ...input, cluster: undefined, topics: undefined } : input;
  const parsed = scenarioSchema.safeParse(
    withServiceDefaults(upgradedRegression(given) as ScenarioInput),
  );
  if (parsed.success && lacksCluster) {
    Object.assign(parsed.data, structuredClone(withoutKafka));
    if (parsed.data.plan) parsed.data.plan.workload ??= withoutKafka.workload;
  }
  const problems = parsed.success
    ? relationProblems(parsed.data).map(withUpgradeStep)
    : explain(parsed.error, input).split('; ');
  if (problems.length > 0) throw invalidScenario(input, problems);
  return parsed.data!;
}
