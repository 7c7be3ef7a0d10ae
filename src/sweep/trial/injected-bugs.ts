/** The decision rules of a trial with historical bugs. */

import { isDeepStrictEqual } from 'node:util';
import { swapped } from '../../kafka-suite/bugs/historical-bug.ts';
import { historicalBugOf } from '../../kafka-suite/bugs/registry.ts';
import type { RulesOnTrial } from '../../trial/coverage/decisions.ts';
import { hasCluster } from '../../trial/scenario/no-cluster.ts';
import { UsageError } from '../exit.ts';
import { type AnyScenario, isKafka } from '../systems.ts';

/** Throws a UsageError for an unknown id. */
export function injectedRules(id: string | null): Partial<RulesOnTrial> {
  if (id === null) return {};
  const bug = historicalBugOf(id);
  if (bug === undefined) throw new UsageError(`--bug: unknown bug "${id}": see ordeal bugs`);
  const { nodes, clients } = swapped(bug.rules);
  return { rules: nodes, clientRules: clients };
}

/**
 * A trial with a bug is strict by default, to find the bug sooner. With `current-kafka`, a scenario
 * with services asks what those would meet on Kafka, so only a guarantee fails its trials.
 */
export const impliesStrict = (id: string | null): boolean =>
  id !== null && historicalBugOf(id)?.id !== 'current-kafka';

type Rules = Record<string, (...inputs: unknown[]) => unknown>;

/**
 * The correct rules, which also evaluate those of the bugs `ids`. A bug that decides differently is
 * added to `deciding`. Rules are pure, so injecting any other bug would give the same trial.
 */
export function shadowRules(
  scenario: AnyScenario,
  ids: readonly string[] | undefined,
  deciding: Set<string>,
): Partial<RulesOnTrial> {
  if (ids === undefined || !isKafka(scenario) || !hasCluster(scenario)) return {};
  const { nodes, clients } = swapped({});
  const modules: Record<string, object> = { ...nodes, client: clients };
  for (const id of ids) {
    for (const [module, wrongRules] of Object.entries(historicalBugOf(id)!.rules)) {
      const rules = modules[module] as Rules;
      for (const [name, wrong] of Object.entries(wrongRules as Rules)) {
        const correct = rules[name]!;
        rules[name] = (...inputs) => {
          const decision = correct.apply(rules, inputs);
          if (deciding.has(id)) return decision;
          const other = wrong.apply(rules, inputs);
          if (other !== decision && !isDeepStrictEqual(other, decision)) deciding.add(id);
          return decision;
        };
      }
    }
  }
  return { rules: nodes, clientRules: clients };
}
