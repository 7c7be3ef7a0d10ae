/** Reads the inputs and outputs of a flow, and calls the user's callbacks once for each. */

import { isCallOf } from '../../../dependencies/http/endpoint.ts';
import type { Targets } from '../../checks/services/progress.ts';
import type { EventOrigin, ProduceEvent, RecordContent } from '../../history/observed.ts';
import { topicOf } from '../../model/incarnations.ts';
import type { ServiceContext } from '../context.ts';
import type { BadContent } from '../load/spoil.ts';
import type { LoggedRecord } from '../observe/topic-logs.ts';
import { labelOf } from '../story/story.ts';
import { type End, type Ends, nameOfEnds } from './ends.ts';
import type { Flow, FlowRecord, IdOf } from './flow.ts';
import { isOptional, recordOfRequest, requestsOf } from './requests.ts';
import { type MakeItem, Rows } from './rows.ts';
import { SpoiledRecords } from './spoiled.ts';
import { WatchedQuery } from './watched-query.ts';

/** One input or output. */
export interface Item {
  readonly ids: readonly string[];
  readonly record: FlowRecord;
  readonly origin: EventOrigin;
  /** Null for a fact or an HTTP request. */
  readonly logged: LoggedRecord | null;
  /** Items of one sequence have an order: a partition, or the facts or requests of one end. */
  readonly sequence: string;
  readonly end: End;
  /** Set for a record that `bad-record` has spoiled, and for a copy of it. */
  readonly spoiled?: BadContent;
}

/** A callback of a flow threw, or returned no id. The message names the record. */
export class CallbackError extends Error {}

export class Items {
  readonly #context: ServiceContext;
  readonly #known = new Map<End, Map<object, Item>>();
  readonly #filtered = new Map<Item, boolean>();
  readonly #tables = new Map<End, { readonly query: WatchedQuery; readonly rows: Rows }>();
  readonly #spoiled: SpoiledRecords;
  readonly #deadLetter: readonly End[];
  /** When the first spoiled input was written. Inputs are read before dead letters. */
  #spoiledUs = Number.POSITIVE_INFINITY;

  constructor(context: ServiceContext, { from, to, deadLetter }: Ends) {
    this.#spoiled = new SpoiledRecords(context);
    this.#deadLetter = deadLetter;
    this.#context = context;
    for (const end of [...from, ...to.flat(), ...deadLetter]) {
      if (end.kind !== 'sql') continue;
      const { name, database } = end;
      const same = context.queries.find((one) => one.sql === name && one.database === database);
      const query = same ?? new WatchedQuery(name, database);
      if (same === undefined) context.queries.push(query);
      this.#tables.set(end, { query, rows: new Rows() });
    }
  }

  /** Why a query failed when it last ran; null if none did. */
  get queryProblem(): string | null {
    for (const [end, { query }] of this.#tables)
      if (query.problem !== null) return `${nameOfEnds([end])} failed: ${query.problem}`;
    return null;
  }

  /** Rows that `at` has seen and no longer returns. */
  get removedRows(): Rows['removed'] {
    return [...this.#tables.values()].flatMap(({ rows }) => rows.removed);
  }

  /** Committed items, in the order of each sequence. Throws CallbackError. */
  at(end: End, logs: Targets): Item[] {
    const { history, observer, reports } = this.#context;
    const table = this.#tables.get(end);
    if (table !== undefined)
      return table.rows.items(
        table.query.changes,
        rowItem(end, (made) => this.#identified(made)),
      );
    const known = this.#known.get(end) ?? new Map<object, Item>();
    this.#known.set(end, known);
    const itemOf = (source: object, make: () => Omit<Item, 'ids' | 'end'>): Item => {
      let item = known.get(source);
      if (item === undefined) {
        item = this.#identified({ ...make(), end });
        known.set(source, item);
      }
      return item;
    };
    if (end.kind === 'topic') {
      const records = observer.topics.partitionsOf(end.name).flatMap((one) => logs(one).records);
      return records.map((logged) =>
        itemOf(logged, () => {
          const { content, offset, write: origin } = logged;
          const record = flowRecordOf(origin, content, offset);
          return { record, origin, logged, sequence: origin.partition };
        }),
      );
    }
    const requests = end.kind === 'http' && end.isInput ? requestsOf(this.#context, end) : [];
    if (requests.length > 0) {
      return requests.map((origin, offset) =>
        itemOf(origin, () => {
          const record = recordOfRequest(origin, offset);
          return { record, origin, logged: null, sequence: end.name };
        }),
      );
    }
    const calls = end.kind === 'http' ? history.observed.of('http') : [];
    const events = [
      ...reports.filter(({ kind }) => end.kind === 'report' && kind === end.name),
      ...calls.filter((call) => call.status < 300 && isCallOf(end, call)),
    ];
    return events.map((origin, offset) =>
      itemOf(origin, () => {
        const value = 'facts' in origin ? JSON.stringify(origin.facts) : origin.body;
        const valueBytes = new TextEncoder().encode(value);
        const own =
          'facts' in origin
            ? { topic: origin.kind, headers: {}, facts: origin.facts, key: keyOf(origin.facts.key) }
            : { topic: origin.url, headers: origin.headers, key: null };
        const { machine } = origin;
        const record = { ...own, partition: 0, offset, value, valueBytes, keyBytes: null, machine };
        return { record, origin, logged: null, sequence: nameOfEnds([end]) };
      }),
    );
  }

  /** Throws CallbackError. */
  passes({ filter }: Flow, input: Item): boolean {
    if (filter === undefined || input.spoiled) return true;
    // A filter may read the response.
    if (isOptional(input)) return true;
    const passes = this.#filtered.get(input) ?? Boolean(called('filter', filter, input.record));
    this.#filtered.set(input, passes);
    return passes;
  }

  /** A spoiled input also has its original ids: a service may recover them from key or headers. */
  #identified(made: Omit<Item, 'ids'>): Item {
    const { end, record, origin } = made;
    if (isOptional(made)) return { ...made, ids: idsIfReadable(end.id, record) };
    const found = this.#spoiled.find(record, origin.atUs);
    if (found === undefined) {
      // A good input whose dead letter is unreadable is still reported as missing.
      const mayBeUnreadable = this.#deadLetter.includes(end) && origin.atUs >= this.#spoiledUs;
      return { ...made, ids: (mayBeUnreadable ? idsIfReadable : idsOf)(end.id, record) };
    }
    const ids = idsIfReadable(end.id, record);
    if (end.isInput) {
      this.#spoiledUs = Math.min(this.#spoiledUs, origin.atUs);
      const original = { ...record, ...this.#spoiled.contentOf(found.original) } as FlowRecord;
      ids.push(...idsIfReadable(end.id, original));
    }
    return { ...made, ids: [...new Set(ids)], spoiled: found.content };
  }
}

const keyOf = (key: unknown): string | null =>
  key === undefined || key === null ? null : String(key);

const rowItem =
  (end: End, identified: (made: Omit<Item, 'ids'>) => Item): MakeItem =>
  (value, origin, offset) => {
    const content = { key: keyOf(JSON.parse(value).key), value, headers: {} };
    const bytes = { keyBytes: null, valueBytes: new TextEncoder().encode(value) };
    const place = { topic: end.name, partition: 0, offset, machine: origin.machine };
    const record = { ...content, ...bytes, ...place };
    const sequence = nameOfEnds([end]);
    return identified({ record, origin, logged: null, sequence, end });
  };

function flowRecordOf(write: ProduceEvent, content: RecordContent, offset: number): FlowRecord {
  const { partition: name, machine } = write;
  const partition = Number.parseInt(name.slice(topicOf(name).length + 1), 10);
  return { ...content, value: content.value!, topic: write.topic, partition, offset, machine };
}

/** The index of the record with this id in a batch that may never have been stored; else -1. */
export function indexOfId(write: ProduceEvent, idOf: IdOf, id: string): number {
  return write.records.findIndex((content, nth) => {
    try {
      const offset = write.offset < 0 ? -1 : write.offset + nth;
      return idsOf(idOf, flowRecordOf(write, content, offset)).includes(id);
    } catch {
      // Only stories look at such batches, which may belong to other topics.
      return false;
    }
  });
}

function idsIfReadable(idOf: IdOf, record: FlowRecord): string[] {
  try {
    return idsOf(idOf, record);
  } catch {
    return [];
  }
}

function idsOf(idOf: IdOf, record: FlowRecord): string[] {
  const returned: unknown = called('id', idOf, record);
  if (returned === null) return [];
  const ids: readonly unknown[] = Array.isArray(returned) ? returned : [returned];
  const wrong = ids.findIndex((id) => typeof id !== 'string' && !Number.isFinite(id));
  if (wrong < 0) return ids.map(String);
  throw new CallbackError(
    `id returned ${String(ids[wrong])} for ${describe(record)}: return a string or a number, or ` +
      'null for a record that is not part of the flow',
  );
}

function called<T>(name: string, callback: (record: FlowRecord) => T, record: FlowRecord): T {
  try {
    return callback(record);
  } catch (error) {
    throw new CallbackError(`${name} threw ${String(error)} for ${describe(record)}`);
  }
}

function describe(record: FlowRecord): string {
  const { topic, partition, offset, key, machine } = record;
  const place = `${topic}-${partition} offset ${offset}, written by ${machine}`;
  return `${place} (key ${JSON.stringify(key)}, value ${labelOf(record)})`;
}
