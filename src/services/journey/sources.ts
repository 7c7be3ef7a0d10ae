/** Finds out who last wrote each key, row or cached value that a record's handler read. */
import type { Work } from '../../node-runtime/probe/work.ts';
import { idsOfHandlings, isHarmless } from './arrived.ts';
import { type Effect, effectsIn, type FlowCase, workOf } from './effects.ts';
import type { Attempt } from './journey.ts';

/**
 * Whether a write may have changed what a read returned. The written rows are not recorded, so this
 * guesses from the table and the values that both calls name.
 */
function overlaps({ call: read }: Effect, { call: write }: Effect): boolean {
  const { place, values } = read!.access!;
  if (!write?.isWrite || write.access?.place !== place || write.server !== read!.server)
    return false;
  const keys = /^insert/i.test(read!.operation) ? values.slice(0, 1) : values;
  return keys.length === 0 || write.access.values.some((one) => keys.includes(one));
}

/**
 * Finds the writes that were made for other records to the data that `read` read. `seen` is the
 * last one that the read could see. `missed` is the first that became visible after the read, but
 * before this record's own write to the same data.
 */
export function writersOf(
  given: FlowCase,
  { effects, works }: Attempt,
  read: Effect,
): Record<'seen' | 'missed', Effect | undefined> | null {
  // A write also counts as a read if its reply is unusual, as when a `SET NX` fails.
  const isRead = !read.isWrite || (given.outputs.size > 0 && !isHarmless(given, read));
  const isRejected = read.isFailed && !/duplicate/i.test(read.call?.reply ?? '');
  if (!read.call?.access || isRejected || !isRead || works.size === 0) return null;
  const { snapshotUs } = read.call.access;
  const visibleUs = ({ call }: Effect): number => call!.access!.visibleUs;
  const others = effectsIn(given)
    .all.filter((one) => overlaps(read, one) && !works.has(workOf(given, one.origin)!))
    .sort((a, b) => visibleUs(a) - visibleUs(b));
  const own = effects.findLast(({ effect }) => overlaps(read, effect))?.effect;
  return {
    seen: others.findLast((one) => visibleUs(one) <= snapshotUs),
    missed:
      own && others.find((one) => visibleUs(one) > snapshotUs && visibleUs(one) < visibleUs(own)),
  };
}

export function nameOfWork(given: FlowCase, work: Work | undefined): string {
  const [handling, another] = work?.handlings ?? [];
  if (handling === undefined || another) return another ? 'a batch' : 'no known input';
  const { input } = handling;
  const place =
    input.kind === 'message' && `offset ${input.offset} of ${input.topic}-${input.partition}`;
  return idsOfHandlings(given)(handling) ?? (place || `another ${input.kind}`);
}
