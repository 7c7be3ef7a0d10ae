import type { TaskContext } from '../contract.ts';
import {
  type Codec,
  dropIfNull,
  type Emit,
  isNull,
  type Operator,
  stamp,
  textOf,
  timeOf,
} from './operator.ts';
import type { Pending, Row } from './pending.ts';
import { StreamTime, Timeline } from './timeline.ts';

export type JoinType = 'inner' | 'left' | 'outer';

export interface Join {
  readonly type: JoinType;
  readonly store: string;
  readonly keys: Codec;
  /** Of the left and the right input. */
  readonly values: readonly [Codec, Codec];
  joiner(left: unknown, right: unknown, key: unknown): unknown;
}

type Side = 0 | 1;
const sides = [0, 1] as const;
const names = ['left', 'right'] as const;
const opposite = [1, 0] as const;

const keepsUnmatched = ({ type }: Join, side: Side): boolean =>
  type === 'outer' || (type === 'left' && side === 0);

const combine = (join: Join, side: Side, key: unknown, own: unknown, other: unknown): unknown =>
  side === 0 ? join.joiner(own, other, key) : join.joiner(other, own, key);

export function joinStreamTable(
  { type, store: name, keys, values, joiner }: Join,
  pending: Pending,
): Operator {
  return (context, emit) => {
    const store = context.store(name);
    const lookUp: Emit = (key, value, timestamp, headers) => {
      if ((type === 'inner' || isNull(value)) && dropIfNull(context, key, value)) return;
      const text = isNull(key) ? undefined : store.get(keys.encode(key));
      const update = pending(context, key);
      const row = update ? update.value : text && values[1].decode(text);
      if (isNull(row) && type === 'inner') return;
      emit(key, joiner(value, row ?? null, key), timestamp, headers);
    };
    const update: Emit = (key, value) => {
      if (isNull(value)) store.delete(keys.encode(key));
      else store.set(keys.encode(key), values[1].encode(value));
    };
    return [lookUp, update];
  };
}

type BothPending = readonly [Pending, Pending];

/** Null if the table has no row. */
function rowOf(
  join: Join,
  side: Side,
  context: TaskContext,
  key: unknown,
  update: Row | undefined,
): Row | null {
  if (update) return isNull(update.value) ? null : update;
  const text = context.store(join.store).get(`${names[side]} ${join.keys.encode(key)}`);
  return text ? { value: join.values[side].decode(textOf(text)), timestamp: timeOf(text) } : null;
}

export function pendingOfJoin(join: Join, pending: BothPending): Pending {
  return (context, key) => {
    const updates = pending.map((each) => each(context, key));
    if (!updates.some(Boolean)) return undefined;
    const rows = sides.map((side) => rowOf(join, side, context, key, updates[side]));
    const hasResult = sides.some(
      (side) => rows[side] && (rows[opposite[side]] || keepsUnmatched(join, side)),
    );
    return {
      value: hasResult ? join.joiner(rows[0]?.value ?? null, rows[1]?.value ?? null, key) : null,
      timestamp: Math.max(...rows.map((row) => row?.timestamp ?? 0)),
    };
  };
}

/** As in Java, an outer side that is filtered ignores the deletion of a row that it lacks. */
export function joinTables(
  join: Join,
  pending: BothPending,
  isFiltered: readonly boolean[],
): Operator {
  return (context, emit) => {
    const store = context.store(join.store);
    return sides.map(
      (side): Emit =>
        (key, value, timestamp, headers) => {
          const other = opposite[side];
          const ownId = `${names[side]} ${join.keys.encode(key)}`;
          const existed = store.get(ownId) !== undefined;
          if (isNull(value) && !existed && isFiltered[side] && keepsUnmatched(join, side)) return;
          if (isNull(value)) store.delete(ownId);
          else store.set(ownId, stamp(timestamp, join.values[side].encode(value)));
          const row = rowOf(join, other, context, key, pending[other](context, key));
          if (!row && (!keepsUnmatched(join, side) || (isNull(value) && !existed))) return;
          const hasResult = !isNull(value) || (row && keepsUnmatched(join, other));
          const result = hasResult
            ? combine(join, side, key, value ?? null, row?.value ?? null)
            : null;
          emit(key, result, Math.max(timestamp, row?.timestamp ?? 0), headers);
        },
    );
  };
}

export function joinStreams(
  join: Join,
  { differenceMs, graceMs }: { differenceMs: number; graceMs: number },
): Operator {
  // As in Java, the bound is exclusive, but a record within the grace period always joins.
  const retentionMs = Math.max(2 * differenceMs - 1, 0) + graceMs;
  return (context, emit) => {
    const store = context.store(join.store);
    const streamTime = new StreamTime(store);
    const inputs = sides.map((side) => ({
      time: new StreamTime(store, `${names[side]}-time`),
      records: new Timeline(store, names[side]),
      unmatched: new Timeline(store, `${names[side]}-unmatched`),
    }));
    const expireUnmatched = (before: number) =>
      sides
        .flatMap((side) =>
          inputs[side]!.unmatched.expire(before).map(([entry, text]) => ({ side, entry, text })),
        )
        .sort((a, b) => a.entry.time - b.entry.time);
    return sides.map(
      (side): Emit =>
        (key, value, timestamp, headers) => {
          const own = inputs[side]!;
          const other = inputs[opposite[side]]!;
          if (isNull(key) && !isNull(value) && keepsUnmatched(join, side)) {
            return emit(key, combine(join, side, key, value, null), timestamp, headers);
          }
          if (dropIfNull(context, key, value)) return;
          const closeTime = streamTime.advance(timestamp) - differenceMs - graceMs;
          for (const due of expireUnmatched(closeTime)) {
            const dueKey = join.keys.decode(due.entry.key);
            const dueValue = join.values[due.side].decode(due.text);
            emit(dueKey, combine(join, due.side, dueKey, dueValue, null), due.entry.time, headers);
          }
          const id = join.keys.encode(key);
          const text = join.values[side].encode(value);
          const oldest = own.time.advance(timestamp) - retentionMs;
          own.records.expire(oldest);
          if (timestamp < oldest) context.dropped('late');
          else own.records.add(id, timestamp, text);
          const [from, to] = [timestamp - differenceMs, timestamp + differenceMs];
          for (const entry of other.unmatched.between(id, from, to)) other.unmatched.remove(entry);
          const matches = other.records.between(id, from, to);
          for (const entry of matches) {
            const match = join.values[opposite[side]].decode(other.records.read(entry));
            emit(
              key,
              combine(join, side, key, value, match),
              Math.max(timestamp, entry.time),
              headers,
            );
          }
          if (matches.length > 0 || !keepsUnmatched(join, side)) return;
          if (timestamp >= closeTime) own.unmatched.add(id, timestamp, text);
          else emit(key, combine(join, side, key, value, null), timestamp, headers);
        },
    );
  };
}
