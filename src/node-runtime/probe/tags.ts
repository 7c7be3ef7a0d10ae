/**
 * Which input a value belongs to. A message is recognised by its shape, and what a handling creates
 * or stores gets its tag. That carries a handling through buffers and queues, where the async
 * context is that of another record. Values are read without running a getter or a proxy's trap.
 */

import { types } from 'node:util';
import type { Handlings } from './handlings.ts';
import type { SourceSite } from './probe.ts';
import { fieldOf, isObject, isPlain } from './values.ts';
import { union, type Work, type WorkStep } from './work.ts';

export interface Tag {
  readonly work: Work;
  /** `queued`: an input, or a value in an array or a queue. `kept`: one in a Map or a Set. */
  readonly how: 'made' | 'kept' | 'queued';
  readonly order: number;
  readonly store?: WorkStep;
}

export interface Search {
  accepts(tag: Tag, isElement: boolean): boolean;
  /** An untagged message begins a handling. */
  readonly begins?: boolean;
}

interface Place {
  readonly topic: string;
  readonly partition: number;
}

const mostFields = 24;
const mostTexts = 200_000;
const longArray = 32;

function placeOf(value: object): Place | undefined {
  const topic = fieldOf(value, 'topic');
  const partition = typeof topic === 'string' && fieldOf(value, 'partition');
  return typeof partition === 'number' ? { topic: topic as string, partition } : undefined;
}

export class Tags {
  readonly #handlings: Handlings;
  /** Null for a value that belongs to no input, or to several in turn, as a pooled connection. */
  readonly #objects = new WeakMap<object, Tag | null>();
  readonly #texts = new Map<string, Tag | null>();
  /** A loop may pass its whole batch in each turn. */
  readonly #arrays = new WeakMap<unknown[], { ends: unknown[]; tags: Tag[] }>();

  constructor(handlings: Handlings) {
    this.#handlings = handlings;
  }

  of(value: unknown): Tag | null | undefined {
    if (typeof value === 'string') return this.#texts.size > 0 ? this.#texts.get(value) : undefined;
    return isObject(value) ? this.#objects.get(value) : undefined;
  }

  set(value: unknown, work: Work | null, how: Tag['how'], store?: WorkStep): void {
    const tag = work && { work, how, order: this.#handlings.order, ...(store && { store }) };
    if (isObject(value)) this.#objects.set(value, tag);
    else if (typeof value === 'string' && this.#texts.size < mostTexts) this.#texts.set(value, tag);
  }

  /** `work` stores `value`. An object that a library has made, such as a client, gets no tag. */
  store(value: unknown, work: Work, how: Tag['how'], step: WorkStep): void {
    const known = this.of(value);
    if (known === undefined) {
      const isData = !isObject(value) || typeof value === 'function' || ArrayBuffer.isView(value);
      if (isData || (!types.isProxy(value) && (Array.isArray(value) || isPlain(value as object))))
        this.set(value, work, how, step);
    } else if (known !== null) {
      const isOwn = work.includes(known.work) || (work.isWeak && known.work.isWeak);
      this.set(value, isOwn ? known.work : null, known.how === 'queued' ? 'queued' : how, step);
    }
  }

  /** The accepted tags of `value` and of its parts. */
  find(value: unknown, search: Search): Tag[] {
    const found: Tag[] = [];
    this.#scan(value, search, found, 3, false, undefined);
    return found;
  }

  /** The work of these tags. Their values have left the collections that held them. */
  take(tags: readonly Tag[]): Work | null {
    for (const { store } of tags) if (store) this.#handlings.close(store);
    return tags.length === 1 ? tags[0]!.work : union(tags.map(({ work }) => work));
  }

  /** Begins a handling for each row in the result of an `await`. */
  rowsIn(result: unknown, site: SourceSite, during: Work | null): Work | null {
    const parent = outsideOf(site, during);
    const rows: Work[] = [];
    const visit = (value: unknown, depth: number): void => {
      if (types.isProxy(value) || ArrayBuffer.isView(value)) return;
      const inner = isObject(value) && depth === 0 ? (fieldOf(value, 'rows') ?? value) : value;
      if (Array.isArray(inner)) {
        if (depth < 5) for (const one of inner) visit(one, depth + 1);
        return;
      }
      // A word, such as `OK` or the name of a queue, is no record. Nor is a connection.
      const isRow = isObject(value)
        ? typeof value === 'object' && (depth > 0 || isPlain(value))
        : typeof value === 'string' && /[\d{]/.test(value);
      if (!isRow) return;
      rows.push(this.#handlings.begin({ kind: 'row', value, site, parent }));
      this.set(value, rows.at(-1)!, 'queued');
    };
    visit(result, 0);
    return union(rows);
  }

  #scan(
    value: unknown,
    search: Search,
    found: Tag[],
    depth: number,
    isElement: boolean,
    outer: Place | undefined,
  ): void {
    const tag = this.of(value);
    if (tag && search.accepts(tag, isElement)) {
      found.push(tag);
      if (tag.how !== 'made') return;
    }
    if (typeof value !== 'object' || value === null || types.isProxy(value)) return;
    if (Array.isArray(value)) {
      if (depth > 0) this.#scanArray(value, search, found, depth - 1, outer);
      return;
    }
    if (ArrayBuffer.isView(value)) return;
    const own = placeOf(value);
    const place = own ?? outer;
    if (search.begins && tag === undefined && place && this.#begin(value, place)) {
      found.push(this.of(value)!);
      return;
    }
    if (depth === 0) return;
    // A batch also has `rawMessages`, with aborted records and markers.
    const keys = own && Object.hasOwn(value, 'messages') ? ['messages'] : keysOf(value);
    for (const key of keys) this.#scan(fieldOf(value, key), search, found, depth - 1, false, place);
  }

  #scanArray(all: unknown[], search: Search, found: Tag[], depth: number, place?: Place): void {
    const scan = (values: unknown[], into: Tag[]): Tag[] => {
      for (const one of values) this.#scan(one, search, into, depth, true, place);
      return into;
    };
    if (all.length <= longArray) {
      scan(all, found);
      return;
    }
    const ends = [all[0], all.at(-1), all.length];
    let known = this.#arrays.get(all);
    if (!known?.ends.every((one, at) => one === ends[at])) {
      if (scan(ends, []).length === 0) return;
      const work = this.take(scan(all, []))!;
      known = { ends, tags: [{ work, how: 'queued', order: this.#handlings.order }] };
      this.#arrays.set(all, known);
    }
    found.push(...known.tags);
  }

  #begin(message: object, place: Place): boolean {
    const offset = fieldOf(message, 'offset');
    const isOffset = ['string', 'number', 'bigint'].includes(typeof offset);
    if (!isOffset || !Object.hasOwn(message, 'value')) return false;
    const work = this.#handlings.begin({ kind: 'message', ...place, offset: Number(offset) });
    for (const part of [message, fieldOf(message, 'value'), fieldOf(message, 'key')])
      if (isObject(part)) this.set(part, work, 'queued');
    return true;
  }
}

function keysOf(value: object): string[] {
  const keys = isPlain(value) ? Object.keys(value) : [];
  return keys.length > mostFields ? [] : keys;
}

/** A poll that starts the next poll does not read on behalf of its own rows. */
function outsideOf(site: SourceSite, during: Work | null): Work | null {
  for (let input = during?.handlings[0]?.input; input?.kind === 'row';) {
    if (input.site === site) return input.parent;
    input = input.parent?.handlings[0]?.input;
  }
  return during;
}
