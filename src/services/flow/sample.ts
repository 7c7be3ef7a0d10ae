/** Following a record reads the whole history, so only a sample of the losses is followed. */

import type { ServiceContext } from '../context/context.ts';
import type { ById } from '../context/end.ts';

const mostSampled = 16;

/** The sample has the last loss before each fault, so that frequent losses hide no rare one. */
export function sampleOf(
  { disturbances, now }: ServiceContext,
  lost: readonly string[],
  inputs: ById,
): string[] {
  const evenly = (ids: readonly string[]): string[] =>
    ids.filter((_, at) => at % Math.ceil(ids.length / mostSampled) === 0);
  const timeOf = (id: string): number =>
    inputs.get(id)![0]!.sentUs ?? inputs.get(id)![0]!.origin.atUs;
  const byTime = lost.toSorted((a, b) => timeOf(a) - timeOf(b));
  const beforeFaults = disturbances(0, now()).flatMap(
    ({ fromUs }) => byTime.findLast((id) => timeOf(id) <= fromUs) ?? [],
  );
  return [...new Set([...evenly(lost), ...evenly([...new Set(beforeFaults)])])];
}
