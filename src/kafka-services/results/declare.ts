/** `aggregate()` and `join()`: declare the results that a stream processor must write. */

import { allEndsOf, type DeclaredEnd, declaredEnd } from '../../services/declared/ends.ts';
import type { Flow, FlowEnd, FlowRecord } from '../../services/declared/flow.ts';
import { parsed } from '../../services/flow/content.ts';
import type { Handled } from '../handled/declare.ts';

export interface StreamInput {
  /** The key to group or join by; null skips the record. The default is the record's key. */
  readonly key?: (record: FlowRecord) => string | number | null;
  /** The event time in milliseconds. Windows need it. */
  readonly time?: (record: FlowRecord) => number;
  /** Returns false for an input to skip. */
  readonly filter?: (record: FlowRecord) => boolean;
}

/** What an output says. A null value deletes the result. */
export interface StreamResult {
  readonly key: string | number | null;
  readonly start?: number;
  /** Only sessions need it. */
  readonly end?: number;
  readonly value: unknown;
}

interface Common {
  /** Shown in reports. The default is `<inputs> -> <to>`. */
  readonly name?: string;
  /** A topic, or any place in which a flow can end. */
  readonly to: FlowEnd;
  /** With `at-least-once`, the default, a redelivered input may count again. */
  readonly delivery?: 'at-least-once' | 'exactly-once';
  /**
   * Reads an output as `{ key, value, start, end }`; null skips it. By default, values and windowed
   * keys are JSON, and a row, a document or a report needs the fields `key` and `value`.
   */
  readonly result?: (record: FlowRecord) => StreamResult | null;
}

export interface Fold<State = unknown> {
  initial(): State;
  add(state: State, record: FlowRecord): State;
}

export interface Aggregate<State = unknown> extends Common, StreamInput {
  readonly kind: 'aggregate';
  /** The input topics. */
  readonly from: string | readonly string[];
  /**
   * `'count'`, `{ sum }` or `{ average }` with a function of the record, or a fold over JSON data:
   * `{ initial: () => state, add: (state, record) => state }`.
   */
  readonly compute:
    | 'count'
    | { readonly sum: (record: FlowRecord) => number }
    | { readonly average: (record: FlowRecord) => number }
    | Fold<State>;
  /** Tumbling: `{ sizeMs, graceMs }`. Hopping: add `advanceMs`. Session: `{ gapMs, graceMs }`. */
  readonly window?:
    | { readonly sizeMs: number; readonly advanceMs?: number; readonly graceMs: number }
    | { readonly gapMs: number; readonly graceMs: number };
  /**
   * With `on-update`, the default, the last output of each key and window is checked. With
   * `on-close`, a closed window has one output, and an open one has none.
   */
  readonly emit?: 'on-update' | 'on-close';
  /** Set by `latest()`: tombstones take part. */
  readonly isLatest?: boolean;
}

export interface Latest extends Omit<Common, 'delivery'>, Omit<StreamInput, 'time'> {
  /** The input topic. */
  readonly from: string;
  /** What the store holds for a record. The default is its value as JSON. */
  readonly value?: (record: FlowRecord) => unknown;
}

export type JoinSide = (StreamInput & { readonly stream: string }) | { readonly table: string };

export interface Join extends Common {
  readonly kind: 'join';
  /** `{ table: topic }`, or `{ stream: topic }` with an optional `key`, `time` and `filter`. */
  readonly left: JoinSide;
  /** Like `left`. If a stream joins a table, this is the table. */
  readonly right: JoinSide;
  /** The default is `inner`. */
  readonly type?: 'inner' | 'left' | 'outer';
  /** `{ withinMs, graceMs }`: records of two streams join if at most `withinMs` apart. */
  readonly window?: { readonly withinMs: number; readonly graceMs: number };
  /** The value of the output. A side without a match is null. */
  readonly value: (left: FlowRecord | null, right: FlowRecord | null) => unknown;
}

export type Expectation = Flow | Aggregate | Join | Handled;

/** Declares an aggregation for the `expect` of a scenario. `scenario()` validates it. */
export function aggregate<State>(declared: Omit<Aggregate<State>, 'kind'>): Aggregate {
  return { ...declared, kind: 'aggregate' };
}

/**
 * Declares that a store ends with the last value of each key, and with nothing for a key whose last
 * record is a tombstone.
 */
export function latest({ value = (record) => parsed(record.value), ...rest }: Latest): Aggregate {
  const add = (_: unknown, record: FlowRecord): unknown =>
    record.value === null ? null : value(record);
  // Redeliveries come in order, so they excuse no older value.
  const compute = { initial: () => null, add };
  return { ...rest, kind: 'aggregate', compute, delivery: 'exactly-once', isLatest: true };
}

/** Declares a join for the `expect` of a scenario. `scenario()` validates it. */
export const join = (declared: Omit<Join, 'kind'>): Join => ({ ...declared, kind: 'join' });

export const isFlow = (one: Expectation): one is Flow => !('kind' in one);

export const isHandled = (one: Expectation): one is Handled =>
  !isFlow(one) && one.kind === 'handled';

export interface Source extends StreamInput {
  readonly topic: string;
  readonly isTable: boolean;
}

export function sourcesOf(declared: Aggregate | Join): Source[] {
  if (declared.kind === 'aggregate')
    return [declared.from]
      .flat()
      .map((topic) => ({ ...declared, topic, isTable: declared.isLatest === true }));
  return [declared.left, declared.right].map((side) =>
    'table' in side
      ? { topic: side.table, isTable: true }
      : { ...side, topic: side.stream, isTable: false },
  );
}

/** Its inputs, and then its output. */
export function endsOfExpected(declared: Expectation): DeclaredEnd[] {
  if (isFlow(declared)) return allEndsOf(declared);
  const noId = (): null => null;
  if (isHandled(declared)) return [{ ...declaredEnd(declared.from, noId), isInput: true }];
  return [
    ...sourcesOf(declared).map(({ topic }) => ({ ...declaredEnd(topic, noId), isInput: true })),
    { ...declaredEnd(declared.to, noId), id: noId, hasDeletions: true },
  ];
}
