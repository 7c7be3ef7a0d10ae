import { TimeHeap } from '../../../base/heap.ts';
import type { Store } from '../contract.ts';

/** The highest timestamp that an operator has seen in its task. It survives a restart. */
export class StreamTime {
  readonly #store: Store;
  readonly #id: string;
  #now: number;

  constructor(store: Store, id = 'time') {
    this.#store = store;
    this.#id = id;
    this.#now = Number(store.get(id) ?? -1);
  }

  advance(timestamp: number): number {
    if (timestamp > this.#now) {
      this.#now = timestamp;
      this.#store.set(this.#id, String(timestamp));
    }
    return this.#now;
  }
}

export interface Entry {
  /** The key in the store: `<prefix> <time> <sequence> <key>`. */
  readonly id: string;
  readonly key: string;
  readonly time: number;
  /** Orders the entries that have the same key and time. */
  readonly sequence: number;
}

/** The entries of one key in time order. Those before `head` have expired and are cut in bulk. */
interface List {
  readonly entries: Entry[];
  head: number;
}

const inOrder = (a: Entry, b: Entry): number =>
  a.time - b.time || (a.key === b.key ? a.sequence - b.sequence : a.key < b.key ? -1 : 1);

/** Indexes a part of a store by key and by time. The index is rebuilt from the store. */
export class Timeline {
  readonly #store: Store;
  readonly #prefix: string;
  readonly #byKey = new Map<string, List>();
  readonly #byTime = new TimeHeap<Entry>();
  /** Entries that were removed early and are still in the heap. */
  readonly #removed = new Set<Entry>();

  constructor(store: Store, prefix: string) {
    this.#store = store;
    this.#prefix = prefix;
    const entries: Entry[] = [];
    for (const [id] of store.entries()) {
      const [first, time, sequence, ...key] = id.split(' ');
      if (first !== prefix) continue;
      entries.push({ id, key: key.join(' '), time: Number(time), sequence: Number(sequence) });
    }
    for (const entry of entries.sort(inOrder)) this.#index(entry);
  }

  /** The entries of a key in time order. Both bounds are inclusive. */
  between(key: string, from: number, to: number): Entry[] {
    const list = this.#byKey.get(key);
    return list ? list.entries.slice(firstAfter(list, from - 1), firstAfter(list, to)) : [];
  }

  read(entry: Entry): string {
    return this.#store.get(entry.id)!;
  }

  add(key: string, time: number, text: string): void {
    const list = this.#byKey.get(key);
    const at = list ? firstAfter(list, time) : 0;
    const previous = list && at > list.head ? list.entries[at - 1] : undefined;
    const sequence = previous?.time === time ? previous.sequence + 1 : 0;
    const id = `${this.#prefix} ${time} ${sequence} ${key}`;
    this.#store.set(id, text);
    this.#index({ id, key, time, sequence });
  }

  remove(entry: Entry): void {
    this.#delete(entry);
    this.#removed.add(entry);
    if (this.#removed.size * 2 > this.#byTime.size) {
      this.#byTime.filter((each) => !this.#removed.has(each));
      this.#removed.clear();
    }
  }

  /** Deletes the entries before a time. Returns them with their values, by time and then key. */
  expire(before: number): [Entry, string][] {
    if (this.#byTime.minTime >= before) return [];
    const due: Entry[] = [];
    while (this.#byTime.minTime < before) {
      const entry = this.#byTime.pop();
      if (!this.#removed.delete(entry)) due.push(entry);
    }
    return due.sort(inOrder).map((entry) => {
      const text = this.read(entry);
      this.#delete(entry);
      return [entry, text];
    });
  }

  #delete(entry: Entry): void {
    const list = this.#byKey.get(entry.key)!;
    const { entries } = list;
    if (entries[list.head] === entry) list.head++;
    else entries.splice(entries.indexOf(entry, firstAfter(list, entry.time - 1)), 1);
    if (list.head * 2 > entries.length) {
      entries.splice(0, list.head);
      list.head = 0;
    }
    if (entries.length === 0) this.#byKey.delete(entry.key);
    this.#store.delete(entry.id);
  }

  #index(entry: Entry): void {
    const list = this.#byKey.get(entry.key);
    if (list) list.entries.splice(firstAfter(list, entry.time), 0, entry);
    else this.#byKey.set(entry.key, { entries: [entry], head: 0 });
    this.#byTime.push(entry.time, 0, entry);
  }
}

function firstAfter({ entries, head }: List, time: number): number {
  let low = head;
  let high = entries.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (entries[middle]!.time > time) high = middle;
    else low = middle + 1;
  }
  return low;
}
