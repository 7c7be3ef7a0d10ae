/** PerformanceObserver: receives the entries of one event in a batch, in a later event. */
import type { Realm } from '../../process/realm.ts';
import { checkType } from '../arguments.ts';
import { type PerformanceEntry, PerformanceObserverEntryList } from './entries.ts';

export interface Timeline {
  entries: PerformanceEntry[];
  readonly observers: Set<(entry: PerformanceEntry) => void>;
}

type Callback = (list: PerformanceObserverEntryList, observer: unknown) => void;

/** `gc` has no entries, because nothing is collected. */
const supported = ['function', 'gc', 'mark', 'measure'];

export function observerClass(realm: Realm, timeline: Timeline): unknown {
  return class PerformanceObserver {
    static readonly supportedEntryTypes = [...supported];
    readonly #callback: Callback;
    readonly #pending: PerformanceEntry[] = [];
    #types: readonly string[] = [];

    constructor(callback: Callback) {
      checkType('callback', callback, 'function');
      this.#callback = callback;
    }

    observe(options: { entryTypes?: string[]; type?: string; buffered?: boolean } = {}): void {
      const { entryTypes, type, buffered } = options;
      if (entryTypes === undefined) checkType('options.type', type, 'string');
      this.#types = entryTypes ?? [...this.#types, type as string];
      for (const other of this.#types.filter((one) => !supported.includes(one))) {
        realm.warnIgnored(`PerformanceObserver for '${other}'`, 'use performance.measure');
      }
      timeline.observers.add(this.#receive);
      if (buffered) timeline.entries.filter((one) => one.entryType === type).forEach(this.#receive);
    }

    disconnect(): void {
      timeline.observers.delete(this.#receive);
      this.#types = [];
      this.takeRecords();
    }

    takeRecords(): PerformanceEntry[] {
      return this.#pending.splice(0);
    }

    readonly #receive = (entry: PerformanceEntry): void => {
      if (!this.#types.includes(entry.entryType) || this.#pending.push(entry) > 1) return;
      realm.later(() => {
        const entries = this.takeRecords();
        if (entries.length > 0) this.#callback(new PerformanceObserverEntryList(entries), this);
      });
    };
  };
}
