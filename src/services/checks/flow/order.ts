/** Verifies that a flow's outputs keep their inputs' order, and each key stays in one partition. */

import { atRisk } from '../../../base/mark.ts';
import { holds } from '../../../harness/check/exit.ts';
import type { ReorderCause } from '../../causes/causes.ts';
import type { FlowStory } from '../../causes/flow-story.ts';
import { orderStory, scatteredStory } from '../../causes/order.ts';
import type { Item } from '../../context/end.ts';
import { nameOfEnds } from '../../declared/ends.ts';
import type { Flow } from '../../declared/flow.ts';
import { keyChanged, keyMovedByGrowth } from '../../findings/excuses.ts';
import { type Inversion, type Ordering, orderingOf } from '../../flow/match.ts';
import { scatteringOf } from '../../flow/scattered.ts';
import type { FlowCase } from '../../journey/effects.ts';
import { flowOrder } from '../properties.ts';

type Facts = { id: string; to: string; count: number; overtaker: string; lane: string };

type Report = (
  output: Item,
  facts: Facts & { isScattered?: boolean },
  ids: readonly string[],
  tell: (given: FlowCase) => FlowStory<ReorderCause>,
) => void;

const factsOf = (given: FlowCase, { earlier, later, lane }: Inversion, count: number): Facts => ({
  id: earlier.id,
  to: nameOfEnds(given.destination),
  count,
  overtaker: later.id,
  lane,
});

const idsOf = (all: readonly Inversion[]): string[] => all.map(({ earlier }) => earlier.id);

/** Returns why the order could not be checked, or null. */
export function checkOrder(flow: Flow, given: FlowCase, report: Report): string | null {
  const { context, ends, inputs, outputs, destination } = given;
  const intact = new Map([...inputs].filter(([, all]) => !all.some((one) => one.spoiled)));
  const { inversions, compared, scattered, inPartitions } = orderingOf(flow, intact, outputs);
  if (compared > 0) atRisk(flowOrder);
  // Warn about keys whose outputs are in several partitions, except those that moved when the topic
  // got more partitions. Every partitioner moves keys then.
  const { afterGrowth } = scatteringOf(inPartitions);
  const spread = scattered.filter((key) => !afterGrowth.includes(key));
  if (spread.length > 0) {
    const message = `the outputs of ${spread[0]} are in several partitions of ${nameOfEnds(destination)}, so a consumer can read them in any order`;
    context.findings.warnings.add('key-in-several-partitions', ends.name, message, spread.length);
  }
  // Prefer to report a pair that was reordered while no fault was active: it is easiest to explain.
  const shown =
    inversions.find(
      ({ earlier: { input, output } }) =>
        context.disturbances(input.origin.atUs, output.origin.atUs).length === 0,
    ) ?? inversions[0];
  if (shown === undefined) checkScattered(given, inPartitions, report);
  else
    report(
      shown.earlier.output,
      factsOf(given, shown, inversions.length),
      idsOf(inversions),
      (view) => orderStory(view, shown),
    );
  const { order = 'none' } = flow;
  const isUnchecked = compared === 0 && order !== 'none' && outputs.size > 1;
  return isUnchecked ? `order is ${order}, but no two inputs share a ${order.slice(4)}` : null;
}

function checkScattered(given: FlowCase, lanes: Ordering['inPartitions'], report: Report): void {
  const { moves, afterGrowth, regrouped } = scatteringOf(lanes);
  const { warnings } = given.context.findings;
  const to = nameOfEnds(given.destination);
  for (const [excuse, keys, why] of [
    [keyMovedByGrowth, afterGrowth, `moved when ${to} got more partitions`],
    [keyChanged, regrouped, `have other keys in ${to}, and are in order only by their times`],
  ] as const)
    if (keys.length > 0)
      warnings.add(excuse, given.ends.name, `the outputs of ${keys[0]} ${why}`, keys.length);
  const [first] = moves;
  if (first === undefined) return holds;
  const facts = { ...factsOf(given, first, moves.length), isScattered: true };
  report(first.earlier.output, facts, idsOf(moves), (view) => scatteredStory(view, first));
}
