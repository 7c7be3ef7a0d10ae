/** Generates the faults of content that `faults.random.kinds` names. */
import { drawOne } from '../../../base/draw.ts';
import { InvalidInputError } from '../../../harness/scenario/input-error.ts';
import type { RandomStream } from '../../../host/random.ts';
import { ownMachinesOf } from '../../../services/machines/schema.ts';
import { castOf } from '../../config/cluster.ts';
import type { Scenario } from '../../config/scenario.ts';
import { unsupportedPair } from '../../faults/placement.ts';
import { type Fault, faultSchema, kindOf } from '../../faults/registry.ts';
import { loadMachine } from '../../services/load/load.ts';

export const isOfContent =
  ({ faults }: Scenario) =>
  (kind: string): boolean =>
    !faults.kinds.some(({ name }) => name === kind) &&
    ['bad-record', 'kafka-error', 'http-error', 'http-timeout'].includes(kind);

/** Throws InvalidInputError if the scenario has no target for this kind. */
export function contentTargets(scenario: Scenario, kind: string): string[] {
  const { roster } = castOf(scenario);
  const services = [...ownMachinesOf(scenario).values()].flat();
  const { targets = [loadMachine, ...services] } = scenario.faults.random!;
  const fitting = targets.filter((one) => unsupportedPair(kindOf({ kind }), one, roster) === null);
  if (fitting.length > 0) return fitting;
  const needed = kind === 'bad-record' ? 'a load' : 'a service in machines';
  throw new InvalidInputError(
    `faults.random.kinds: ${kind} needs ${needed}: add one, or remove the kind`,
  );
}

export function drawContentFaults(scenario: Scenario, random: RandomStream): Fault[] {
  const {
    everyMs,
    kinds: all,
    durationMs: [shortest, longest],
  } = scenario.faults.random!;
  const { chaosMs } = scenario.phases;
  const choices = all
    .filter(isOfContent(scenario))
    .map((kind) => ({ kind, targets: contentTargets(scenario, kind) }));
  const meanMs = Math.ceil((everyMs * all.length) / choices.length);
  const step = (): number => Math.ceil(meanMs / 2) + random.int(meanMs);
  const faults: Fault[] = [];
  for (let atMs = random.int(Math.min(meanMs, chaosMs) || 1); atMs < chaosMs; atMs += step()) {
    const { kind, targets } = drawOne(choices, random);
    const durationMs = Math.min(shortest + random.int(longest - shortest + 1), chaosMs - atMs);
    const target = drawOne(targets, random);
    faults.push(
      faultSchema.parse({ ...kindOf({ kind }).draw(random), kind, target, atMs, durationMs }),
    );
  }
  return faults;
}
