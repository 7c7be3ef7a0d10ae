import type { BasePlan } from '../../scenario/plan.ts';
import type { Attempts, Failing } from './attempts.ts';

/** A part of a plan that is a list: how it is read, and the plan that has others in its place. */
export interface ListOf<T, P = BasePlan> {
  read(plan: P): readonly T[];
  write(plan: P, items: readonly T[]): P;
}

/** The list without its last items, so many of them, without those before, and so on. */
export const shortened = <T>(items: readonly T[], size: number, end = items.length): T[][] =>
  Array.from({ length: Math.ceil(end / size) }, (_, nth) => {
    const last = end - nth * size;
    return [...items.slice(0, Math.max(0, last - size)), ...items.slice(last)];
  });

/**
 * Leaves out as many items as it can: all, halves, quarters and so on to single ones (delta
 * debugging), so that few that matter are found among many in few runs. It ends before it would
 * part the list into more than `mostParts`.
 */
export async function fewest<T, P>(
  list: ListOf<T, P>,
  failing: Failing<P>,
  attempts: Attempts<P>,
  mostParts = Infinity,
): Promise<Failing<P>> {
  let best = failing;
  const countOf = ({ plan }: Failing<P>): number => list.read(plan).length;
  for (let size = countOf(best); size > 0; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    if (countOf(best) > size * mostParts) break;
    // The last go first: what comes after the failure has nothing to do with it.
    let end = countOf(best);
    while (end > 0) {
      const items = list.read(best.plan);
      const smaller = shortened(items, size, end).map((left) => list.write(best.plan, left));
      const found = await attempts.first(smaller);
      if (found === null) break;
      best = found;
      end = Math.max(0, end - (smaller.indexOf(found.plan) + 1) * size);
    }
  }
  return best;
}
