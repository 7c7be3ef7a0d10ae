import {
  type Codec,
  dropIfNull,
  type Emit,
  type Operator,
  stamp,
  textOf,
  timeOf,
} from './operator.ts';
import { StreamTime, Timeline } from './timeline.ts';

export interface Fold<K = unknown, V = unknown, A = unknown> {
  initial(): A;
  add(key: K, value: V, aggregate: A): A;
  /** Combines two sessions. */
  merge?(key: K, earlier: A, later: A): A;
  /** The value to emit, if it is not the aggregate itself. */
  result?(aggregate: A): unknown;
}

export interface Aggregation {
  readonly store: string;
  readonly keys: Codec;
  readonly values: Codec;
  readonly fold: Fold;
  readonly emitsOnClose: boolean;
}

const resultOf = (fold: Fold, state: unknown): unknown =>
  fold.result ? fold.result(state) : state;

export function aggregate({ store: name, keys, values, fold }: Aggregation): Operator {
  return (context, emit) => {
    const store = context.store(name);
    const handle: Emit = (key, value, timestamp, headers) => {
      if (dropIfNull(context, key, value)) return;
      const id = keys.encode(key);
      const old = store.get(id);
      const next = fold.add(key, value, old ? values.decode(textOf(old)) : fold.initial());
      const time = old ? Math.max(timestamp, timeOf(old)) : timestamp;
      if (next === null) store.delete(id);
      else store.set(id, stamp(time, values.encode(next)));
      emit(key, resultOf(fold, next), time, headers);
    };
    return [handle];
  };
}

/** Windows are indexed by their end, and stamped with the time of their newest record. */
export function aggregateTimeWindows(
  { store: name, keys, values, fold, emitsOnClose }: Aggregation,
  { sizeMs, advanceMs, graceMs }: { sizeMs: number; advanceMs: number; graceMs: number },
): Operator {
  return (context, emit) => {
    const store = context.store(name);
    const streamTime = new StreamTime(store);
    const windows = new Timeline(store, 'window');
    const handle: Emit = (key, value, timestamp, headers) => {
      if (dropIfNull(context, key, value)) return;
      const id = keys.encode(key);
      const closeTime = streamTime.advance(timestamp) - graceMs;
      const first = Math.floor(Math.max(0, timestamp - sizeMs + advanceMs) / advanceMs) * advanceMs;
      for (let start = first; start <= timestamp; start += advanceMs) {
        const end = start + sizeMs;
        if (end <= closeTime) {
          context.dropped('late');
          continue;
        }
        const entry = windows.between(id, end, end)[0];
        const old = entry && windows.read(entry);
        const next = fold.add(key, value, old ? values.decode(textOf(old)) : fold.initial());
        const time = old ? Math.max(timestamp, timeOf(old)) : timestamp;
        if (next === null) {
          if (entry) windows.remove(entry);
        } else if (entry) store.set(entry.id, stamp(time, values.encode(next)));
        else windows.add(id, end, stamp(time, values.encode(next)));
        if (!emitsOnClose) emit({ key, start, end }, resultOf(fold, next), time, headers);
      }
      const closed = windows.expire(closeTime + 1);
      if (!emitsOnClose) return;
      for (const [entry, text] of closed) {
        const window = { key: keys.decode(entry.key), start: entry.time - sizeMs, end: entry.time };
        emit(window, resultOf(fold, values.decode(textOf(text))), timeOf(text), headers);
      }
    };
    return [handle];
  };
}

/** Sessions are indexed by their end, and stamped with their start. */
export function aggregateSessions(
  { store: name, keys, values, fold, emitsOnClose }: Aggregation,
  { gapMs, graceMs }: { gapMs: number; graceMs: number },
): Operator {
  return (context, emit) => {
    const store = context.store(name);
    const streamTime = new StreamTime(store);
    const sessions = new Timeline(store, 'session');
    const handle: Emit = (key, value, timestamp, headers) => {
      if (dropIfNull(context, key, value)) return;
      const id = keys.encode(key);
      const closeTime = streamTime.advance(timestamp) - graceMs - gapMs;
      // Sessions are more than a gap apart, so a record touches at most two.
      const touched = sessions
        .between(id, timestamp - gapMs, Infinity)
        .slice(0, 2)
        .map((entry) => ({ entry, text: sessions.read(entry) }))
        .filter(({ text }) => timeOf(text) <= timestamp + gapMs);
      const start = Math.min(timestamp, ...touched.map(({ text }) => timeOf(text)));
      const end = Math.max(timestamp, ...touched.map(({ entry }) => entry.time));
      if (end < closeTime) return context.dropped('late');
      let state = fold.initial();
      for (const { entry, text } of touched) {
        state = fold.merge!(key, state, values.decode(textOf(text)));
        sessions.remove(entry);
        if (emitsOnClose || start === end) continue;
        emit({ key, start: timeOf(text), end: entry.time }, null, entry.time, headers);
      }
      state = fold.add(key, value, state);
      if (state !== null) sessions.add(id, end, stamp(start, values.encode(state)));
      const closed = sessions.expire(closeTime);
      if (!emitsOnClose) return emit({ key, start, end }, resultOf(fold, state), end, headers);
      closed.sort((a, b) => a[0].time - b[0].time || timeOf(a[1]) - timeOf(b[1]));
      for (const [entry, text] of closed) {
        const window = { key: keys.decode(entry.key), start: timeOf(text), end: entry.time };
        emit(window, resultOf(fold, values.decode(textOf(text))), entry.time, headers);
      }
    };
    return [handle];
  };
}
