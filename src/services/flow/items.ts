/** Reads the inputs and outputs of a flow, and calls the user's callbacks once for each. */

import { sameItems } from '../../base/collections.ts';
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
  passes?: boolean;
  passedSoFar?: boolean;
}

export class Items {
  readonly #context: ServiceContext;
  #known = oncePer((_: End) => new WeakMap<Entry, Item>());
  /** What the callbacks have returned for each entry. It outlasts `renumber`. */
  readonly #answers = oncePer((_: End) => oncePer((__: Entry): Answers => ({})));
  readonly #answersOf = new WeakMap<Item, Answers>();
  readonly #deadLetter: readonly End[];
  /** When the first spoiled input was written. Inputs are read before dead letters. */
  #spoiledUs = Number.POSITIVE_INFINITY;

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

  /** Makes the items again, because a fault may have removed entries since they were numbered. */
  renumber(): void {
    this.#known = oncePer((_: End) => new WeakMap<Entry, Item>());
  }

  /** Throws CallbackError. */
  passes({ filter }: Flow, input: Item): boolean {
    if (filter === undefined || input.spoiled) return true;
    // A filter may read the response.
    if (input.isOptional) return true;
    const answers = this.#answersOf.get(input) ?? {};
    answers.passes ??= Boolean(called('filter', filter, input.record));
    return answers.passes;
  }

  /** Like `passes`, while the services still run. `settleFilter` may replace this answer. */
  passesSoFar({ filter }: Flow, input: Item): boolean {
    if (filter === undefined) return true;
    const answers = this.#answersOf.get(input)!;
    if (answers.passes !== undefined) return answers.passes;
    answers.passedSoFar ??= Boolean(called('filter', filter, input.record));
    return answers.passedSoFar;
  }

  /**
   * Call it when the load has ended. A filter that reads what the services did was called too
   * early, so it is called again. But a filter that counts its own calls was right only the first
   * time. So the first answers stay if they fit the outputs better. Inputs after the last output
   * are not compared, because a service may be stuck. Returns the inputs without an output that
   * only the discarded answer required. Throws CallbackError.
   */
  settleFilter(flow: Flow, inputs: readonly Item[], readOutputs: () => readonly Item[]): Item[] {
    const answers = inputs.map((one) => this.#answersOf.get(one)!);
    if (answers.every(({ passedSoFar }) => passedSoFar === undefined)) return [];
    const first = inputs.map((one) => this.passesSoFar(flow, one));
    const second = inputs.map((one) => this.passes(flow, one));
    if (sameItems(first, second)) return [];
    const outputs = readOutputs();
    const ids = new Set(outputs.flatMap((one) => one.ids));
    const lastUs = outputs.reduce((most, { origin }) => Math.max(most, origin.atUs), 0);
    const misfitsOf = (passes: readonly boolean[]): number =>
      inputs.filter((one, at) => one.origin.atUs <= lastUs && passes[at] !== ids.has(one.ids[0]!))
        .length;
    const kept = misfitsOf(first) < misfitsOf(second) ? first : second;
    for (const [at, one] of answers.entries()) one.passes = kept[at]!;
    return inputs.filter(
      (one, at) => first[at] !== second[at] && !kept[at] && !ids.has(one.ids[0]!),
    );
  }

  /** A spoiled input also has its original ids: a service may recover them from key or headers. */
  #identified(made: Omit<Item, 'ids'>, answers: Answers): Item {
    const { end, record, origin } = made;
    const withIds = (read: typeof idsOf): Item => {
      answers.ids ??= read(end.id, record);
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
