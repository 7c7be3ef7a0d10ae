/** Turns the definition of a custom system into a `System`, and validates its scenarios. */

import { converges, unhandledException } from '../check/properties.ts';
import { explain, InvalidInputError, invalidScenario } from '../scenario/input-error.ts';
import { mostFaults } from '../scenario/plan.ts';
import { BaseCoverage } from '../search/coverage/coverage.ts';
import { varyFaults } from '../search/hunt/mutate.ts';
import type { SearchRules } from '../search/rules.ts';
import { coarsePasses, finePasses } from '../search/shrink/passes.ts';
import type { System } from '../system.ts';
import type { AnyDefinition, EventFacts, SystemDefinition } from './definition.ts';
import { faultProblems, generateFaults, targetsOfSystem, topologyOf } from './faults.ts';
import { runCustom } from './running.ts';
import type { CustomPlan, SystemScenario, SystemScenarioInput } from './schemas.ts';
import { customPlanSchema, customScenarioSchema } from './schemas.ts';

export const customSearch: SearchRules = {
  shapeOf: ({ scenario, config }: CustomPlan) => JSON.stringify([scenario, config]),
  vary(plan, other, random) {
    const events = [...plan.faults, ...other.faults].flatMap(({ when }) => when?.event ?? []);
    return { ...plan, faults: varyFaults(plan, other, random, () => events) };
  },
  shrinkPasses: [...coarsePasses, ...finePasses],
  saferSettings: () => [],
};

/** Defines a system other than Kafka, for the field `system` of a scenario. */
export function system<Config, Facts extends EventFacts>(
  given: SystemDefinition<Config, Facts>,
): SystemScenario['system'] {
  const definition = given as unknown as AnyDefinition;
  const defined: System<SystemScenario, CustomPlan> = {
    planSchema: customPlanSchema,
    validate: (scenario) => void systemScenario(scenario),
    generatePlan(scenario, seed, random) {
      const { name, config, phases, network } = scenario;
      const faults = [
        ...scenario.faults.script,
        ...generateFaults(scenario, random.stream('faults')),
      ];
      faults.sort((a, b) => a.atMs - b.atMs);
      return { scenario: name, seed, system: definition.name, config, phases, network, faults };
    },
    configure(scenario, plan) {
      if (plan.system !== definition.name)
        throw new InvalidInputError(
          `system: the plan is for "${plan.system ?? 'Kafka'}", not for "${definition.name}"`,
        );
      const {
        config = scenario.config,
        phases = scenario.phases,
        network = scenario.network,
      } = plan;
      const whole = withConfig({ ...scenario, config, phases, network } as SystemScenario);
      const problems = faultProblems(whole, plan.faults, 'faults');
      if (problems.length > 0) throw new InvalidInputError(problems.join('; '));
      return whole;
    },
    create: runCustom,
    builtInProperties: [converges.name, unhandledException.name],
    createCoverage: () => new BaseCoverage(),
    search: customSearch,
  };
  return { ...defined, definition };
}

function withConfig(scenario: SystemScenario): SystemScenario {
  const { data, error } = scenario.system.definition.config.safeParse(scenario.config);
  if (error === undefined) return { ...scenario, config: data };
  const issues = error.issues.map((issue) => ({ ...issue, path: ['config', ...issue.path] }));
  throw invalidScenario(scenario, [explain({ issues }, scenario)]);
}

/** Validates a scenario of a custom system and fills in its defaults. Throws InvalidInputError. */
export function systemScenario(input: SystemScenarioInput): SystemScenario {
  const { data, error } = customScenarioSchema.safeParse(input);
  if (error !== undefined) throw invalidScenario(input, [explain(error, input)]);
  const scenario = withConfig(data);
  const {
    faults,
    breaks,
    mayBreak,
    phases,
    system: { definition },
  } = scenario;
  const names = [converges, unhandledException, ...definition.properties].map(({ name }) => name);
  const {
    targets = [],
    everyMs = Infinity,
    durationMs: [shortest, longest] = [0, 0],
  } = faults.random ?? {};
  const topology = topologyOf(definition, scenario.config);
  const problems = [
    ...faultProblems(scenario, faults.script, 'faults.script'),
    ...targets.flatMap((target, at) => {
      const problem = targetsOfSystem(definition).targetProblem(target, { topology });
      return problem === null ? [] : [`faults.random.targets.${at}: ${problem}`];
    }),
    ...[breaks ?? [], mayBreak]
      .flat()
      .flatMap((name) =>
        names.includes(name)
          ? []
          : [
              `${name === breaks ? 'breaks' : 'mayBreak'}: "${name}" is not one of ${names.join(', ')}`,
            ],
      ),
  ];
  if (shortest > longest)
    problems.push('faults.random.durationMs: put the shortest duration first');
  if ((2 * phases.chaosMs) / everyMs > mostFaults - faults.script.length)
    problems.push(`faults.random.everyMs: a plan holds at most ${mostFaults} faults: raise it`);
  if (problems.length > 0) throw invalidScenario(input, problems);
  return scenario;
}
