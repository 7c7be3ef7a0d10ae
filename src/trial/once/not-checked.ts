/** Lists what a passing trial did not check. */

import type { Exercised } from '../../harness/check/ledger.ts';
import { endsOfExpected } from '../../kafka-services/results/declare.ts';
import { flowProperties } from '../../services/checks/properties.ts';
import { instancesOf } from '../../services/context/machines.ts';
import { type PropertyName, properties } from '../checks/registry.ts';
import { hasCluster } from '../scenario/no-cluster.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { isForServices } from '../scenario/service-fields.ts';

/**
 * The properties that the cluster guarantees, except latency and availability, which apply only if
 * a scenario sets `promises`.
 */
const ofCluster = properties.filter(
  ({ name, tier }) =>
    tier === 'guarantee' && name !== 'latency-promised' && name !== 'availability-promised',
);

/**
 * Returns the guarantees of the services or the cluster that this trial did not test: nothing that
 * could violate them happened while they applied.
 */
export function notChecked(
  scenario: Scenario,
  exercised: Readonly<Record<string, Exercised>> = {},
): PropertyName[] {
  return [
    ...(instancesOf(scenario).size > 0 ? flowProperties : []),
    ...(hasCluster(scenario) && !isForServices(scenario) ? ofCluster : []),
  ].flatMap(({ name }) => (exercised[name]?.guaranteed ? [] : name));
}

/**
 * Returns, for the result, how many input sources the scenario checks, and the routes, topics and
 * programs that it lists as unchecked in `leftOut`. Empty if it has no `leftOut`.
 */
export function foundIn({ leftOut, expect }: Scenario): {
  found?: { checked: number; leftOut: string[] };
} {
  if (leftOut === undefined) return {};
  const inputs = expect
    .flatMap(endsOfExpected)
    .flatMap(({ isInput, name }) => (isInput ? name : []));
  return { found: { checked: new Set(inputs).size, leftOut: Object.keys(leftOut) } };
}
