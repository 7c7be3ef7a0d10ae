/** Validates a scenario for Kafka. */

import { explain, invalidScenario } from '../../harness/scenario/input-error.ts';
import { resolveAliases } from './aliases.ts';
import { relationProblems } from './relations/relations.ts';
import type { Scenario, ScenarioInput } from './scenario.ts';
import { scenarioSchema } from './scenario.ts';
import { withServiceDefaults } from './service-fields.ts';

/**
 * Validates a scenario and fills in its defaults. Throws InvalidInputError naming each invalid
 * field.
 */
export function scenario(input: ScenarioInput): Scenario {
  const parsed = scenarioSchema.safeParse(withServiceDefaults(input));
  if (parsed.success) parsed.data = resolveAliases(parsed.data);
  const problems = parsed.success
    ? relationProblems(parsed.data)
    : explain(parsed.error, input).split('; ');
  if (problems.length > 0) throw invalidScenario(input, problems);
  return parsed.data!;
}
