/** Generates the faults of content that `faults.random.kinds` names; without a cluster, all. */
import { pickOne } from '../../../base/pick.ts';
import { InvalidInputError } from '../../../harness/scenario/input-error.ts';
import type { RandomStream } from '../../../host/random.ts';
import { loadMachine } from '../../../kafka-services/load/load.ts';
import { ownMachinesOf } from '../../../services/context/machines.ts';
import { unsupportedPair } from '../../faults/placement.ts';
import { type Fault, faultSchema, kindOf } from '../../faults/registry.ts';
import { castOf } from '../../scenario/machines.ts';
import { hasCluster } from '../../scenario/no-cluster.ts';
import type { Scenario } from '../../scenario/scenario.ts';

export const isOfContent =
  ({ faults }: Scenario) =>
  (kind: string): boolean =>
    !faults.kinds.some(({ name }) => name === kind) &&
    ['bad-record', 'kafka-error', 'http-error', 'http-timeout'].includes(kind);

/** The services, and the dependencies whose data survives the fault. */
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

/** Throws InvalidInputError if the scenario has no target for this kind. */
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

export function generateContentFaults(scenario: Scenario, random: RandomStream): Fault[] {
  const {
    everyMs,
    kinds: all,
    durationMs: [shortest, longest],
  } = scenario.faults.random!;
  const { chaosMs } = scenario.phases;
  const choices = all
    .filter((kind) => !hasCluster(scenario) || isOfContent(scenario)(kind))
    .map((kind) => ({ kind, targets: contentTargets(scenario, kind) }));
  const meanMs = Math.ceil((everyMs * all.length) / choices.length);
  const step = (): number => Math.ceil(meanMs / 2) + random.int(meanMs);
  const faults: Fault[] = [];
  for (let atMs = random.int(Math.min(meanMs, chaosMs) || 1); atMs < chaosMs; atMs += step()) {
    const { kind, targets } = pickOne(choices, random);
    const durationMs = Math.min(shortest + random.int(longest - shortest + 1), chaosMs - atMs);
    const target = pickOne(targets, random);
    const fields = kindOf({ kind }, scenario.faults.kinds).generate(random);
    const { data } = faultSchema.safeParse({ ...fields, kind, target, atMs, durationMs });
    if (data === undefined)
      throw new InvalidInputError(
        `faults.random.kinds: ${kind} needs parameters: use faults.script`,
      );
    faults.push(data);
  }
  return faults;
}
