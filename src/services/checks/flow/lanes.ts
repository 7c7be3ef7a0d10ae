/** The lanes of a flow. A lane pairs one input sequence (a partition, say) with one destination. */

import type { End } from '../../context/end.ts';
import { type Ends, nameOfEnds } from '../../declared/ends.ts';
import type { Flow } from '../../declared/flow.ts';
import type { Filter } from '../../flow/filter.ts';
import type { Items } from '../../flow/items.ts';
import { tellItem } from '../../journey/effects.ts';
import type { Lane } from '../../recovery/lane.ts';

/**
 * A dead letter does not count as served, because it does not show that the service works. A `read`
 * destination gets no lane, because its records are known only when the trial ends.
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
          hasFilter: flow.filter !== undefined,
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
    // The flow's own check reads the same ends, and reports the error.
    return [];
  }
}
