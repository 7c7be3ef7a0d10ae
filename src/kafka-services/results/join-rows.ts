/** The outputs that a join with a stream must or may write for one key. */
import { getOrCreate } from '../../base/collections.ts';
import type { Excuse } from '../../harness/check/excuse.ts';
import { possiblyLate, tableUpdateRace, windowPossiblyOpen } from '../checks/excuses.ts';
import type { Join } from './declare.ts';
import { groupsOf, guarded, type Input, textOf } from './model.ts';
import type { StreamTime } from './stream-time.ts';

export interface Row {
  readonly inputs: readonly Input[];
  /** Its possible values; null is no output. All but the first need `excuse`. */
  readonly values: readonly (string | null)[];
  readonly excuse: Excuse | null;
}

export interface Sides {
  readonly left: readonly Input[];
  readonly right: readonly Input[];
  readonly isOutput: (value: string) => boolean;
}

/** Null if this type of join has no output for the pair. */
export function joined(
  { type = 'inner', value }: Join,
  left?: Input,
  right?: Input,
): string | null {
  const [a = null, b = null] = [left, right].map((one) =>
    one?.record.value === null ? null : one?.record,
  );
  if (!{ inner: a && b, left: a, outer: a ?? b }[type]) return null;
  return guarded('value', (a ?? b)!, () => textOf(value(a, b)));
}

/**
 * A record sees one version of the table, and the next of its partition sees no older one. At least
 * once, that holds only for a version that was used and committed before the record was written.
 */
export function streamTableRows(declared: Join, { left, right, isOutput }: Sides): Row[] {
  const choices = left.map((input) => {
    const oldest = right.findLastIndex((one) => !one.excuse && one.doneUs < input.writtenUs);
    const newest = right.findLastIndex((one) => one.writtenUs <= input.doneUs);
    return Array.from({ length: newest - oldest + 1 }, (_, n) => {
      return { input, version: oldest + n, value: joined(declared, input, right[oldest + n]) };
    });
  });
  const byValue = groupsOf(choices.flat(), ({ value }) => value ?? '');
  const floors = new Map<string, { version: number; sinceUs: number }[]>();
  return left.map((input, at) => {
    const earlier = getOrCreate(floors, input.lane, () => []);
    const floor = earlier.findLast(({ sinceUs }) => sinceUs < input.writtenUs)?.version ?? -1;
    const possible = choices[at]!.filter(({ version }) => version >= floor);
    const seen = possible.filter(({ value }) => value === null || isOutput(value));
    const own = seen.find(
      ({ value }) => value !== null && byValue.get(value)!.every((one) => one.input === input),
    );
    const used = own ?? seen[0];
    const sinceUs = declared.delivery === 'exactly-once' ? -Infinity : input.doneUs;
    if (used && !input.excuse && used.version > (earlier.at(-1)?.version ?? -1))
      earlier.push({ version: used.version, sinceUs });
    const current = right.findLastIndex((one) => one.writtenUs <= input.writtenUs);
    const ranked = [...possible.filter(({ version }) => version === current), ...possible];
    const values = [...new Set(ranked.map(({ value }) => value)), ...(input.excuse ? [null] : [])];
    return { inputs: [input], values, excuse: input.excuse ?? tableUpdateRace };
  });
}

export function streamStreamRows(
  declared: Join,
  { left, right, isOutput }: Sides,
  clock: StreamTime,
): Row[] {
  const { withinMs, graceMs } = declared.window!;
  const openUntil = ({ time }: Input): number => time + withinMs + graceMs;
  const rows: Row[] = [];
  const pairs = new Map([...left, ...right].map((input) => [input, [] as Row[]]));
  for (const a of left) {
    for (const b of right.filter(({ time }) => Math.abs(time - a.time) <= withinMs)) {
      const mayBeLate =
        Math.max(clock.before(a).most, clock.before(b).most) > Math.min(openUntil(a), openUntil(b));
      const excuse = a.excuse ?? b.excuse ?? (mayBeLate ? possiblyLate : null);
      const row = {
        inputs: [a, b],
        values: [joined(declared, a, b), ...(excuse ? [null] : [])],
        excuse,
      };
      for (const list of [rows, pairs.get(a)!, pairs.get(b)!]) list.push(row);
    }
  }
  for (const [input, own] of pairs) {
    const { least, most } = clock.atEnd(input);
    const mayRepeat = declared.delivery !== 'exactly-once' && input.redeliveries > 0;
    const mayBeLate = clock.before(input).most > openUntil(input);
    if (
      most <= openUntil(input) ||
      (!(mayRepeat && mayBeLate) && own.some(({ excuse }) => excuse === null))
    )
      continue;
    const value = input.side === 0 ? joined(declared, input) : joined(declared, undefined, input);
    if (value === null) continue;
    const matched = own.find(({ values }) => isOutput(values[0]!));
    const mayBeOpen = least <= openUntil(input) ? windowPossiblyOpen : null;
    const excuse = input.excuse ?? (mayBeLate ? possiblyLate : (matched?.excuse ?? mayBeOpen));
    rows.push({
      inputs: [input],
      values: matched ? [null, value] : [value, ...(excuse ? [null] : [])],
      excuse,
    });
  }
  return rows;
}
