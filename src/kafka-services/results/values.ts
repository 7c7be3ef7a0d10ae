/** Computes the value of an aggregate, and searches the values that other orders give. */
import type { Aggregate, Join } from './declare.ts';
import { finite, groupsOf, guarded, type Input, textOf } from './model.ts';
import type { Member } from './windows.ts';

export type Compute = Aggregate['compute'];

const mostStates = 100_000;

export const isCustom = (compute: Compute) => compute !== 'count' && 'add' in compute;

/** Sums of fractions depend on the order of addition in their last digits. */
export function isSame(a: unknown, b: unknown): boolean {
  if (typeof a !== 'number' || typeof b !== 'number') return textOf(a) === textOf(b);
  if (Number.isSafeInteger(a) && Number.isSafeInteger(b)) return a === b;
  return Math.abs(a - b) <= Math.max(1e-9, 1e-13 * Math.abs(a));
}

const amounts = new WeakMap<Input, number>();

export function amountOf(compute: Compute, input: Input): number {
  if (compute === 'count' || 'add' in compute) return 1;
  const read = 'sum' in compute ? compute.sum : compute.average;
  if (!amounts.has(input))
    amounts.set(
      input,
      guarded('compute', input.record, (record) => finite(read(record))),
    );
  return amounts.get(input)!;
}

export function resultOf(compute: Compute, inputs: readonly Input[]): unknown {
  if (inputs.length === 0) return null;
  if (isCustom(compute)) {
    let state = guarded('compute', inputs[0]!.record, () => compute.initial());
    for (const { record } of inputs)
      state = guarded('compute', record, () => compute.add(state, record));
    return guarded('compute', inputs[0]!.record, () => JSON.parse(textOf(state)));
  }
  const sum = inputs.reduce((total, input) => total + amountOf(compute, input), 0);
  return compute !== 'count' && 'average' in compute ? sum / inputs.length : sum;
}

/** Whether a service may give a key this value before the key has any input. */
export function isInitial(declared: Aggregate | Join, value: unknown): boolean {
  if (declared.kind === 'join' || value === null) return value === null;
  const { compute } = declared;
  return isSame(value, isCustom(compute) ? compute.initial() : 0);
}

export interface Search {
  readonly compute: Compute;
  readonly members: readonly Member[];
  readonly actual: unknown;
  /** Null if nothing may repeat. Otherwise the redeliveries that belong to no known input. */
  readonly relayed: number | null;
}

const lanesOf = (members: readonly Member[]): Member[][] => [
  ...groupsOf(members, ({ input }) => input.lane).values(),
];

/** Whether some order of processing gives `actual`. Null if there are too many to try. */
export const isPossible = (search: Search): boolean | null =>
  isCustom(search.compute) ? foldCanGive(search) : sumCanGive(search);

/** An average is `actual` if the differences from `actual` add up to 0. */
function sumCanGive({ compute, members, actual, relayed }: Search): boolean | null {
  if (typeof actual !== 'number') return false;
  const shift = compute !== 'count' && 'average' in compute ? actual : 0;
  const amount = ({ input }: Member): number => amountOf(compute, input) - shift;
  const copies = ({ input }: Member): number => 1 + (relayed === null ? 0 : input.redeliveries);
  // Null is the total of no input. Rounded keys merge totals that differ only by rounding errors.
  type Totals = (number | null)[];
  const distinct = (all: Totals): Totals => [
    ...new Map(all.map((one) => [one === null ? one : Math.round(one * 1e9), one])).values(),
  ];
  const plus = (all: Totals, more: number): Totals => all.map((one) => (one ?? 0) + more);
  const isInBounds = (): boolean =>
    [1, -1].every((sign) => {
      const own = members.map((one) => sign * amount(one));
      const most = members.reduce(
        (sum, one, at) => sum + Math.max(own[at]! * copies(one), one.excuse ? 0 : own[at]!),
        0,
      );
      const largest = own.reduce((a, b) => Math.max(a, b), 0);
      return sign * (actual - shift) <= most + largest * (relayed ?? 0) + 1e-6;
    });
  if (!isInBounds()) return false;
  if (relayed) return true;
  let totals: Totals = [null];
  let work = 0;
  for (const lane of lanesOf(members)) {
    let ended: Totals = [];
    const lastRequired = lane.findLastIndex(({ excuse }) => excuse === null);
    for (const [at, member] of lane.entries()) {
      const endsLane = member.endsLane && at > lastRequired;
      if (endsLane) ended = distinct(ended.concat(totals));
      let next = member.excuse && !endsLane ? totals : [];
      for (let n = 1; n <= copies(member); n++)
        next = next.concat(plus(totals, n * amount(member)));
      totals = distinct(next);
      work += next.length - 1 + ended.length;
      if (work > 5 * mostStates) return relayed === null ? null : true;
    }
    totals = distinct(totals.concat(ended));
  }
  return totals.some((total) => total !== null && isSame(actual, total + shift));
}

/** Tries the interleavings of the lanes. A redelivery moves a lane back to a redelivered input. */
function foldCanGive({ compute, members, actual, relayed }: Search): boolean | null {
  if (!isCustom(compute)) return false;
  const lanes = lanesOf(members);
  type Step = { at: number[]; state: unknown; repeated: string[] };
  const open: Step[] = [{ at: lanes.map(() => 0), state: compute.initial(), repeated: [] }];
  const seen = new Set<string>();
  let work = 0;
  for (let step = open.pop(); step; step = open.pop()) {
    const text = textOf(step);
    work += 1 + text.length / 200;
    if (work > 2 * mostStates) return null;
    if (seen.has(text)) continue;
    seen.add(text);
    const { at, state, repeated } = step;
    if (lanes.every((lane, n) => at[n] === lane.length) && isSame(state, actual)) return true;
    for (const [n, lane] of lanes.entries()) {
      const position = at[n]!;
      const id = `${n}/${position}`;
      const left =
        (lane[position - 1]?.input.redeliveries ?? 0) - repeated.filter((one) => one === id).length;
      if (relayed !== null && left > 0)
        open.push({ at: at.with(n, position - 1), state, repeated: [...repeated, id].sort() });
      const member = lane[position];
      if (member === undefined) continue;
      const endsLane = member.endsLane && lane.slice(position).every(({ excuse }) => excuse);
      if (member.excuse)
        open.push({ ...step, at: at.with(n, endsLane ? lane.length : position + 1) });
      const next = guarded('compute', member.input.record, (record) =>
        compute.add(structuredClone(state), record),
      );
      open.push({ at: at.with(n, position + 1), state: next, repeated });
    }
  }
  return relayed ? null : false;
}
