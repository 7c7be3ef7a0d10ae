/**
 * Splits a flow into lanes, so that recovery from a fault can be checked for each. A lane is the
 * inputs of one ordered source (such as a partition), with their outputs at one destination.
 */

import type { End } from '../../context/end.ts';
import { type Ends, nameOfEnds } from '../../declared/ends.ts';
import type { Flow } from '../../declared/flow.ts';
import type { Filter } from '../../flow/filter.ts';
import type { Items } from '../../flow/items.ts';
import { tellItem } from '../../journey/effects.ts';
import type { Lane } from '../../recovery/lane.ts';

/**
 * Returns a lane for each pair of an input partition (or other ordered source) and a destination. A
 * lane lists the inputs, and the output of each so far. A dead letter does not count as an output,
 * because it does not show that the service works. A destination that the scenario reads with its
 * own `read` function gets no lane, because its records are known only when the trial ends.
 */
export function lanesOfFlow(
  flow: Flow,
  { from, to, deadLetter }: Ends<End>,
  items: Items,
  filter: Filter,
): Lane[] {
  const isObserved = (ends: readonly End[]): boolean =>
    ends.every(({ read, source }) => read === undefined && !source.problem && !source.unread);
  try {
    const intact = items
      .at(from)
      .filter((one) => !one.spoiled && !one.isOptional && one.ids.length > 0);
    const dead = isObserved(deadLetter) ? items.firstsAt(deadLetter) : new Map();
    const mayLose = flow.delivery === 'at-most-once' || !isObserved(deadLetter);
    const due = filter.passingSoFar(intact);
    return to.filter(isObserved).flatMap((destination) => {
      const outputs = items.firstsAt(destination);
      return [...Map.groupBy(due, ({ sequence }) => sequence)].map(
        ([sequence, inputs]): Lane => ({
          kind: 'flow',
          name: `${sequence} to ${nameOfEnds(destination)}`,
          filter: flow.filter && filter,
          inputs: inputs.map((input) => {
            const id = input.ids[0]!;
            const served = outputs.get(id)?.origin;
            return {
              isRequired: !mayLose && !dead.has(id),
              awaitsFilter: filter.awaits(input),
              hasDeadLetter: dead.has(id),
              atUs: input.origin.atUs,
              served,
              tell: (story) => tellItem(story, input, id),
            };
          }),
        }),
      );
    });
  } catch {
    // Ignore the error here: `FlowCheck` reads the same records, and reports it.
    return [];
  }
}
