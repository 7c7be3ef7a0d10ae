/** Refuses a scenario and plan that do not fit together, before anything runs. */

import { previousTarget, whoAsked } from '../../harness/faults/targets/single.ts';
import { listMachines } from '../../harness/faults/topology.ts';
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import { targetProblem } from '../../kafka-suite/faults/targets/registry.ts';
import type { Cast } from '../../kafka-suite/faults/targets/target.ts';
import { pointProblems } from '../../kafka-suite/swarm/points.ts';
import { isLoad, unsupportedPair, unsupportedTarget } from '../faults/placement.ts';
import { type Fault, kindOf } from '../faults/registry.ts';
import { contentTargets, isOfContent } from './content-targets.ts';
import { castOf } from './machines.ts';
import { hasCluster } from './no-cluster.ts';
import type { Plan } from './plan.ts';
import { relationProblems } from './relations.ts';
import type { Scenario } from './scenario.ts';
import { concernsNodes } from './survives.ts';

/** Throws InvalidInputError for an unknown target, or one that its fault does not apply to. */
export function checkScenario(scenario: Scenario): void {
  const { script, random } = scenario.faults;
  checkTargets(scenario, targetsOf(script), (index) => `faults.script.${index}.target`);
  // A swarm's machines are not known before its configuration is generated.
  if (scenario.swarm) return;
  for (const [index, fault] of script.entries())
    checkApplies(scenario, fault, `faults.script.${index}`);
  if (random?.targets === undefined) {
    for (const kind of random?.kinds.filter(isOfContent(scenario)) ?? [])
      contentTargets(scenario, kind);
    return;
  }
  checkTargets(scenario, random.targets, (index) => `faults.random.targets.${index}`);
  checkPairs(scenario, random.kinds, random.targets);
}

/** Throws InvalidInputError if the fault applies to no machine that its target can mean. */
export function checkApplies(scenario: Scenario, fault: Fault, field: string): void {
  const kind = kindOf(fault, scenario.faults.kinds);
  const reason =
    unsupportedTarget(
      kind,
      (kind.schema.safeParse(fault).data ?? fault) as Fault,
      castOf(scenario).topology,
    ) ??
    (kind.onSpareDirectories === true && scenario.cluster.logDirectories < 2
      ? 'brokers have only one log directory: set cluster.logDirectories to 2 or more'
      : null);
  if (reason !== null) throw notApplicable(field, fault.kind, fault.target, reason);
  if (fault.kind !== 'kafka-error' || fault.partition === undefined) return;
  if (!isOfContent(scenario)(fault.kind)) return;
  const { partitions } = castOf(scenario);
  if (!partitions.includes(fault.partition))
    throw new InvalidInputError(
      `${field}.partition: "${fault.partition}" is not in topics: use a name such as ${partitions[0]}`,
    );
}

const notApplicable = (field: string, kind: string, target: string, reason: string): Error =>
  new InvalidInputError(`${field}: ${kind} does not apply to "${target}": ${reason}`);

/** Each target needs a kind that applies to it, and each kind a target. */
function checkPairs(
  scenario: Scenario,
  kinds: readonly string[],
  targets: readonly string[],
): void {
  const { topology } = castOf(scenario);
  const reasons = kinds.map((kind) =>
    targets.map((target) =>
      unsupportedPair(kindOf({ kind }, scenario.faults.kinds), target, topology),
    ),
  );
  for (const [index, target] of targets.entries()) {
    if (reasons.some((row) => row[index] === null)) continue;
    throw notApplicable(`faults.random.targets.${index}`, kinds[0]!, target, reasons[0]![index]!);
  }
  for (const [index, row] of reasons.entries()) {
    if (row.includes(null)) continue;
    const reason = `${row[0]}. It applies to none of faults.random.targets, so you can also remove it`;
    throw notApplicable(`faults.random.kinds.${index}`, kinds[index]!, targets[0]!, reason);
  }
}

/** A seed may pair any of `faults.random.kinds` with any of its targets. */
function mayBeGenerated(scenario: Scenario, fault: Fault): boolean {
  const { kinds, random } = scenario.faults;
  if (!random?.kinds.some((kind) => kind === fault.kind)) return false;
  return random.targets?.includes(fault.target) ?? kindOf(fault, kinds).onClients !== undefined;
}

/** A plan brings a configuration of its own, and faults that may outlast the scenario's chaos. */
export function checkPlan(
  scenario: Scenario,
  { faults, points, limp = [], activities = [] }: Plan,
): void {
  checkTargets(scenario, targetsOf(faults), (index) => `faults.${index}.target`);
  const { nodes } = castOf(scenario).topology;
  const problems = [
    ...relationProblems(scenario, faults, activities),
    ...pointProblems(points ?? [], nodes),
    ...limpProblems(limp, nodes),
  ];
  if (problems.length > 0) throw new InvalidInputError(problems.join('; '));
  const cast = castOf(scenario);
  for (const [index, fault] of faults.entries()) {
    // Seeds generate faults that do not apply to a node. They are skipped, with the reason.
    if (concernsNodes(cast, fault.target) || mayBeGenerated(scenario, fault)) continue;
    checkApplies(scenario, fault, `faults.${index}`);
  }
}

/** Machines that the cluster does not have, or named twice. */
function limpProblems(limp: readonly string[], nodes: readonly string[]): string[] {
  return limp.flatMap((machine, index) => {
    if (!nodes.includes(machine))
      return [`limp.${index}: "${machine}" is not a node. Use one of ${listMachines(nodes)}`];
    return limp.indexOf(machine) < index ? [`limp.${index}: "${machine}" is named twice`] : [];
  });
}

function checkTargets(
  scenario: Scenario,
  targets: readonly string[],
  fieldOf: (index: number) => string,
): void {
  const cast = castOf(scenario);
  for (const [index, target] of targets.entries()) {
    if (isLoad(target, cast.topology)) continue;
    if (!hasCluster(scenario) && !machineTargets(cast).includes(target))
      throw new InvalidInputError(
        `${fieldOf(index)}: "${target}" matches no machine: use one of ${machineTargets(cast).join(', ')}`,
      );
    const problem = targetProblem(target, cast);
    if (problem !== null) throw new InvalidInputError(`${fieldOf(index)}: ${problem}`);
  }
}

const machineTargets = ({ topology }: Cast): string[] => [
  ...topology.clients,
  ...[...topology.own.keys()].flatMap((name) => [`a ${name}`, `every ${name}`]),
  previousTarget.form,
  whoAsked.form,
];

const targetsOf = (faults: readonly { readonly target: string }[]): string[] =>
  faults.map(({ target }) => target);
