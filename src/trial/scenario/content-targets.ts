/**
 * Chooses the machines that a generated application-level fault, such as `bad-record` or
 * `http-error`, can target. In a scenario without a cluster, it does so for every generated fault.
 */

import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import { loadMachine } from '../../kafka-services/load/load.ts';
import { ownMachinesOf } from '../../services/context/machines.ts';
import { unsupportedPair } from '../faults/placement.ts';
import { kindOf } from '../faults/registry.ts';
import { castOf } from './machines.ts';
import { hasCluster } from './no-cluster.ts';
import type { Scenario } from './scenario.ts';

export const isOfContent =
  ({ faults }: Scenario) =>
  (kind: string): boolean =>
    !faults.kinds.some(({ name }) => name === kind) &&
    ['bad-record', 'kafka-error', 'http-error', 'http-timeout'].includes(kind);

/**
 * Returns the default targets of a fault kind: the services' machines, and those of dependencies
 * (such as databases) whose data would survive the fault.
 */
function machinesFor(scenario: Scenario, kind: string): string[] {
  const { harm } = kindOf({ kind }, scenario.faults.kinds);
  const isSurvived = harm === 'nothing' || ['crash', 'restart', 'power-loss'].includes(kind);
  const isForDependency = isSurvived && !isOfContent(scenario)(kind);
  return [...castOf(scenario).topology.own].flatMap(([name, instances]) => {
    const { setUp, dependency } = scenario.machines[name]!;
    return (dependency ? isForDependency && (dependency.isDurable || harm === 'nothing') : !setUp)
      ? instances
      : [];
  });
}

/**
 * Returns the machines that a random fault of this kind can target. Throws InvalidInputError if the
 * scenario has none.
 */
export function contentTargets(scenario: Scenario, kind: string): string[] {
  const { topology } = castOf(scenario);
  const services = [...ownMachinesOf(scenario).values()].flat();
  const {
    targets = hasCluster(scenario) ? [loadMachine, ...services] : machinesFor(scenario, kind),
  } = scenario.faults.random!;
  const fitting = targets.filter(
    (one) => unsupportedPair(kindOf({ kind }, scenario.faults.kinds), one, topology) === null,
  );
  if (fitting.length > 0) return fitting;
  const needed =
    kind === 'bad-record'
      ? 'a load'
      : isOfContent(scenario)(kind)
        ? 'a service in machines'
        : 'a machine that it applies to';
  throw new InvalidInputError(
    `faults.random.kinds: ${kind} needs ${needed}: add one, or remove the kind`,
  );
}
