/**
 * Reads the inputs and outputs of a flow, and keeps what `id` returns for each. A wait for a
 * recovery needs the ids early, so `id` is called again in case it reads state that has changed.
 */

import { sameItems } from '../../base/collections.ts';
import { addedTo, growingMap, joined } from '../../base/growing.ts';
import type { ServiceContext } from '../context.ts';
import { labelOf } from '../story/story.ts';
import { type Answer, dependsOnItsCalls, skipsFirstCalls } from './call-state.ts';
import type { End, Entry, Item } from './end.ts';
import { oncePer } from './end.ts';
import { nameOfEnds } from './ends.ts';
import type { FlowRecord, IdOf } from './flow.ts';
import { byId } from './match.ts';

/** A callback of a flow threw, or returned no id. The message names the record. */
export class CallbackError extends Error {}

interface Answers {
  ids?: string[];
  /** `id` was last called before the load ended. */
  hasEarlyIds?: boolean;
}

export class Items {
  readonly #context: ServiceContext;
  #readerOf = oncePer((end: End) => this.#reader(end));
  /** For `firstsAt`. It is emptied when an id changes. */
  readonly #firsts = new Map<readonly End[], { items: Item[]; byId: Map<string, Item> }>();
  /** What `id` has returned for each entry. It outlasts `afterLoad`. */
  readonly #answers = oncePer((_: End) => oncePer((__: Entry): Answers => ({})));
  readonly #answersOf = new WeakMap<Item, Answers>();
  readonly #deadLetter: readonly End[];
  /** When the first spoiled input was written. Inputs are read before dead letters. */
  #spoiledUs = Number.POSITIVE_INFINITY;
  #hasLoadEnded = false;
  /** For each end that was read before the load ended, whether its `id` skips its first calls. */
  readonly #skipsFirst = new Map<End, boolean>();

  constructor(context: ServiceContext, deadLetter: readonly End[] = []) {
    this.#context = context;
    this.#deadLetter = deadLetter;
  }

  /** Committed items, in the order of each sequence. Throws CallbackError. */
  at(ends: readonly End[]): Item[] {
    const all = ends.map((end) => {
      const items = this.#readerOf(end)();
      if (!this.#hasLoadEnded && items.length > 0 && !this.#skipsFirst.has(end)) {
        const asked = items.filter((one) => this.#answersOf.get(one)!.hasEarlyIds);
        this.#skipsFirst.set(end, skipsFirstCalls(asked.map((one) => answerOf(one, one.ids))));
      }
      return items;
    });
    return joined(all);
  }

  /** The earliest item of each id. The next call for the same `ends` updates the map. */
  firstsAt(ends: readonly End[]): ReadonlyMap<string, Item> {
    const [items, last] = [this.at(ends), this.#firsts.get(ends)];
    const added = last && addedTo(last.items, items);
    const isLater = ({ ids, origin }: Item): boolean =>
      ids.every((id) => (last!.byId.get(id)?.origin.atUs ?? -1) < origin.atUs);
    const [firsts, unread] = added?.every(isLater) ? [last!.byId, added] : [new Map(), items];
    for (const [id, [first]] of byId(unread)) if (!firsts.has(id)) firsts.set(id, first!);
    this.#firsts.set(ends, { items, byId: firsts });
    return firsts;
  }

  #reader(end: End): () => readonly Item[] {
    const known = new WeakMap<Entry, Item>();
    const itemOf = (entry: Entry, index = 0): Item => {
      if (!known.has(entry)) {
        const answers = this.#answers(end)(entry);
        known.set(entry, this.#identified(withDefaults(end, entry, index), answers));
        this.#answersOf.set(known.get(entry)!, answers);
      }
      return known.get(entry)!;
    };
    const itemsOf = growingMap(itemOf);
    return () => itemsOf(end.source.entries(itemOf));
  }

  /** All items of an entry share its array of ids. */
  #replaceIds({ ids }: Answers, by: readonly string[]): void {
    if (!sameItems(ids!, by)) this.#firsts.clear();
    ids!.splice(0, Infinity, ...by);
  }

  /**
   * Call it when the load has ended. It makes the items again, because a fault may have removed
   * entries since they were numbered.
   */
  afterLoad(): void {
    this.#hasLoadEnded = true;
    this.#readerOf = oncePer((end: End) => this.#reader(end));
  }

  /** The same object for all items of one entry, also across `afterLoad`. */
  keyOf(item: Item): object {
    return this.#answersOf.get(item) ?? item;
  }

  /**
   * An `id` that reads what the services did may have been called too early. So if an output has
   * no input, it is called again for the records without a match. Throws CallbackError.
   */
  refreshIds(from: readonly End[], to: readonly (readonly End[])[]): void {
    const unmatched = (own: readonly End[], others: typeof to): Item[] => {
      const known = others.map((ends) => this.firstsAt(ends));
      return this.at(own).filter(({ ids }) => !ids.some((id) => known.some((one) => one.has(id))));
    };
    const strays = unmatched(to.flat(), [from]);
    if (strays.length === 0) return;
    for (const item of [...unmatched(from, to), ...strays]) {
      const answers = this.#answersOf.get(item)!;
      if (!answers.hasEarlyIds) continue;
      this.#replaceIds(answers, idsOf(item.end.id, item.record));
      answers.hasEarlyIds = !this.#hasLoadEnded;
    }
  }

  /**
   * Replaces the ids that were read before the load ended, unless `id` depends on its own calls.
   * Until `isFinal`, it asks only for records without an id: further calls would move a counter
   * that later outputs need. Returns the items that keep an id although it has changed.
   */
  settleIds(end: End, isFinal: boolean): Item[] {
    const all = this.at([end]).map((item) => {
      const answers = this.#answersOf.get(item)!;
      const isAsked = answers.hasEarlyIds && (isFinal || item.ids.length === 0);
      const ids = isAsked ? idsIfReadable(end.id, item.record) : [...item.ids];
      const { answer, askAgain } = answerOf(item, ids);
      return { item, answers, ids, answer, askAgain: isAsked ? askAgain : () => answer };
    });
    const changed = all.filter(({ item, answer }) => answer !== textOf(item.ids));
    if (changed.length === 0 || this.#skipsFirst.get(end) || dependsOnItsCalls(all))
      return changed.map(({ item }) => item);
    for (const { answers, ids } of changed) this.#replaceIds(answers, ids);
    return [];
  }

  /** A spoiled input also has its original ids: a service may recover them from key or headers. */
  #identified(made: Omit<Item, 'ids'>, answers: Answers): Item {
    const { end, record, origin } = made;
    const withIds = (read: typeof idsOf): Item => {
      if (answers.ids === undefined) {
        answers.ids = read(end.id, record);
        answers.hasEarlyIds = read === idsOf && !this.#hasLoadEnded;
      }
      return { ...made, ids: answers.ids };
    };
    if (made.isOptional) return withIds(idsIfReadable);
    const found = this.#context.messaging.spoiled(record, origin.atUs);
    if (found === undefined) {
      // A good input whose dead letter is unreadable is still reported as missing.
      const mayBeUnreadable = this.#deadLetter.includes(end) && origin.atUs >= this.#spoiledUs;
      return withIds(mayBeUnreadable ? idsIfReadable : idsOf);
    }
    const ids = idsIfReadable(end.id, record);
    if (end.isInput) {
      this.#spoiledUs = Math.min(this.#spoiledUs, origin.atUs);
      const original = { ...record, ...found.original };
      ids.push(...idsIfReadable(end.id, original));
    }
    return { ...made, ids: [...new Set(ids)], spoiled: found.content };
  }
}

const textOf = (ids: readonly string[]): string | null =>
  ids.length > 0 ? JSON.stringify(ids) : null;

const answerOf = ({ end, record }: Item, ids: readonly string[]): Answer => ({
  answer: textOf(ids),
  askAgain: () => textOf(idsIfReadable(end.id, record)),
});

const bytesOf = (text: string | null): Uint8Array | null =>
  text === null ? null : new TextEncoder().encode(text);

export function withDefaults(end: End, entry: Entry, offset: number): Omit<Item, 'ids'> {
  const { origin, sequence = nameOfEnds([end]) } = entry;
  const { key = null, value, keyBytes = bytesOf(key), valueBytes = bytesOf(value) } = entry.record;
  const place = { topic: end.name, partition: 0, offset, machine: origin.machine };
  const record = { ...place, headers: {}, ...entry.record, key, keyBytes, valueBytes };
  return { ...entry, record, sequence, end };
}

export function idsIfReadable(idOf: IdOf, record: FlowRecord): string[] {
  try {
    return idsOf(idOf, record);
  } catch {
    return [];
  }
}

/** Throws CallbackError. */
export function idsOf(idOf: IdOf, record: FlowRecord): string[] {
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

export function called<T>(
  name: string,
  callback: (record: FlowRecord) => T,
  record: FlowRecord,
): T {
  try {
    return callback(record);
  } catch (error) {
    throw new CallbackError(`${name} threw ${String(error)} for ${describe(record)}`);
  }
}

export function describe(record: FlowRecord): string {
  const { topic, partition, offset, key, machine } = record;
  const place = `${topic}-${partition} offset ${offset}, written by ${machine}`;
  return `${place} (key ${JSON.stringify(key)}, value ${labelOf(record)})`;
}
