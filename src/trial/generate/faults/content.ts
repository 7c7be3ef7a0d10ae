/** Generates the faults of content that `faults.random.kinds` names; without a cluster, all. */

import { pickOne } from '../../../base/pick.ts';
import { InvalidInputError } from '../../../harness/scenario/input-error.ts';
import type { RandomStream } from '../../../host/random.ts';
import { type Fault, faultSchema, kindOf } from '../../faults/registry.ts';
import { contentTargets, isOfContent } from '../../scenario/content-targets.ts';
import { hasCluster } from '../../scenario/no-cluster.ts';
import type { Scenario } from '../../scenario/scenario.ts';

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
