/**
 * Reads the inputs and outputs of a flow, and keeps what the user's callbacks return for each. The
 * wait for a recovery needs those answers early, so a callback with state may be called again.
 */

import type { ServiceContext } from '../context.ts';
import { labelOf } from '../story/story.ts';
import type { End, Entry, Item } from './end.ts';
import { oncePer } from './end.ts';
import { nameOfEnds } from './ends.ts';
import type { Flow, FlowRecord, IdOf } from './flow.ts';

/** A callback of a flow threw, or returned no id. The message names the record. */
export class CallbackError extends Error {}

interface Answers {
  ids?: string[];
  /** `id` was last called before the load ended. */
  hasEarlyIds?: boolean;
  passes?: boolean;
  passedSoFar?: boolean;
}

export class Items {
  readonly #context: ServiceContext;
  #known = oncePer((_: End) => new WeakMap<Entry, Item>());
  /** What the callbacks have returned for each entry. It outlasts `afterLoad`. */
  readonly #answers = oncePer((_: End) => oncePer((__: Entry): Answers => ({})));
  readonly #answersOf = new WeakMap<Item, Answers>();
  readonly #deadLetter: readonly End[];
  /** When the first spoiled input was written. Inputs are read before dead letters. */
  #spoiledUs = Number.POSITIVE_INFINITY;
  #hasLoadEnded = false;
  #keepsEarlyFilter = false;

  constructor(context: ServiceContext, deadLetter: readonly End[] = []) {
    this.#context = context;
    this.#deadLetter = deadLetter;
  }

  /** Committed items, in the order of each sequence. Throws CallbackError. */
  at(ends: readonly End[]): Item[] {
    return ends.flatMap((end) => {
      const known = this.#known(end);
      const itemOf = (entry: Entry, index = 0): Item => {
        if (!known.has(entry)) {
          const answers = this.#answers(end)(entry);
          known.set(entry, this.#identified(withDefaults(end, entry, index), answers));
          this.#answersOf.set(known.get(entry)!, answers);
        }
        return known.get(entry)!;
      };
      return end.source.entries(itemOf).map(itemOf);
    });
  }

  /**
   * Call it when the load has ended. It makes the items again, because a fault may have removed
   * entries since they were numbered.
   */
  afterLoad(): void {
    this.#hasLoadEnded = true;
    this.#known = oncePer((_: End) => new WeakMap<Entry, Item>());
  }

  /** Throws CallbackError. */
  passes({ filter }: Flow, input: Item): boolean {
    if (filter === undefined || input.spoiled) return true;
    // A filter may read the response.
    if (input.isOptional) return true;
    const answers = this.#answersOf.get(input) ?? {};
    answers.passes ??= Boolean(called('filter', filter, input.record));
    return this.#keepsEarlyFilter ? (answers.passedSoFar ?? answers.passes) : answers.passes;
  }

  /** Like `passes`, while the services still run. `settleFilter` may replace this answer. */
  passesSoFar({ filter }: Flow, input: Item): boolean {
    if (filter === undefined) return true;
    const answers = this.#answersOf.get(input)!;
    if (answers.passes !== undefined) return answers.passes;
    answers.passedSoFar ??= Boolean(called('filter', filter, input.record));
    return answers.passedSoFar;
  }

  /** Whether the filter has accepted this input in either round. */
  mayPass(flow: Flow, input: Item): boolean {
    const passes = this.passes(flow, input);
    return passes || this.#answersOf.get(input)!.passes === true;
  }

  /**
   * Chooses between the filter's answers during the faults and those after the load. A filter that
   * reads changing state needs the later ones, and one that counts its calls needs the earlier
   * ones. The earlier ones count only if they fit the outputs better. Returns the inputs whose
   * answers differ. Throws CallbackError.
   */
  settleFilter(flow: Flow, inputs: readonly Item[], readOutputs: () => readonly Item[]): Item[] {
    const answers = inputs.map((one) => this.#answersOf.get(one)!);
    if (answers.every(({ passedSoFar }) => passedSoFar === undefined)) return [];
    for (const one of inputs) this.passesSoFar(flow, one);
    for (const one of inputs) this.passes(flow, one);
    const changed = inputs.filter((_, at) => answers[at]!.passedSoFar === !answers[at]!.passes);
    if (changed.length === 0) return changed;
    const outputs = readOutputs();
    const ids = new Set(outputs.flatMap((one) => one.ids));
    // A service may be stuck, so the inputs after its last output prove nothing.
    const lastUs = outputs.reduce((most, { origin }) => Math.max(most, origin.atUs), 0);
    const compared = changed.filter(({ origin }) => origin.atUs <= lastUs);
    const fitting = compared.filter(
      (one) => this.#answersOf.get(one)!.passedSoFar === ids.has(one.ids[0]!),
    );
    this.#keepsEarlyFilter = 2 * fitting.length > compared.length;
    return changed;
  }

  /**
   * An `id` that reads what the services did may have been called too early. So if an output has
   * no input, it is called again for the records without a match. Throws CallbackError.
   */
  refreshIds(inputs: readonly Item[], outputs: readonly Item[]): void {
    const unmatched = (own: readonly Item[], others: readonly Item[]): Item[] => {
      const known = new Set(others.flatMap(({ ids }) => ids));
      return own.filter(({ ids }) => !ids.some((id) => known.has(id)));
    };
    const strays = unmatched(outputs, inputs);
    if (strays.length === 0) return;
    for (const item of [...unmatched(inputs, outputs), ...strays]) {
      const answers = this.#answersOf.get(item)!;
      if (!answers.hasEarlyIds) continue;
      // All items of an entry share this array.
      answers.ids!.splice(0, Infinity, ...idsOf(item.end.id, item.record));
      answers.hasEarlyIds = !this.#hasLoadEnded;
    }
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

function describe(record: FlowRecord): string {
  const { topic, partition, offset, key, machine } = record;
  const place = `${topic}-${partition} offset ${offset}, written by ${machine}`;
  return `${place} (key ${JSON.stringify(key)}, value ${labelOf(record)})`;
}
