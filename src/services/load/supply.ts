/**
 * Ends a load whose list runs out or starts over, because a long wait needs more inputs than the
 * scenario plans. A load may also make a rare bad input on purpose. So a doubtful input is held
 * back, and is sent as soon as a usual one follows it.
 */

import type { DeclaredEnd } from '../flow/ends.ts';
import type { FlowRecord } from '../flow/flow.ts';
import { idsIfReadable } from '../flow/items.ts';
import type { Repeats } from './repeats.ts';

/** Fields and ids are read from the text, so only repetitions show under a binary schema. */
export interface Content extends Pick<FlowRecord, 'key' | 'value' | 'headers'> {
  readonly bytes: readonly (Uint8Array | null)[];
}

/** The input of a flow that forbids duplicates. */
interface UniqueEnd {
  readonly end: DeclaredEnd;
  readonly repeats: Repeats;
}

/** This many doubtful inputs in a row end the load. */
const mostHeld = 20;

export class Supply {
  readonly #unique: UniqueEnd | undefined;
  /** The first inputs, with which a list that starts over would go on. */
  readonly #first: Content[] = [];
  /** The parts of the first input that no other planned input has. */
  #onlyInFirst: unknown[] = [];
  /** What all planned inputs have in common. */
  #usual: string[] | undefined;
  readonly #held: (() => void)[] = [];

  constructor(unique: UniqueEnd | undefined) {
    this.#unique = unique;
  }

  /** Calls `send` now, later or never. Throws if the list has run out. */
  offer(content: Content, isPlanned: boolean, send: () => void): void {
    const doubt = [
      this.#lackOf(content, isPlanned),
      this.#unique?.repeats.add(content.bytes, isPlanned) && 'repeat earlier inputs',
      this.#repeatsId(content, isPlanned) && 'repeat the first ids',
    ].find(Boolean);
    if (this.#first.length < mostHeld) this.#first.push(content);
    this.#held.push(send);
    if (!doubt) for (const one of this.#held.splice(0)) one();
    else if (this.#held.length === mostHeld)
      throw new Error(`it and the ${mostHeld - 1} inputs before it ${doubt}`);
  }

  /** Beyond the end of a list, a value is undefined. JSON leaves it out, and text spells it out. */
  #lackOf({ key, value }: Content, isPlanned: boolean): string | undefined {
    const fields = value?.startsWith('{') ? (value.match(/"\w+"(?=:)/g) ?? []) : [];
    const own = new Set([
      ...fields.map((name) => `the field ${name}`),
      ...(key === null ? [] : ['a key']),
      ...(value === null ? [] : ['a value']),
      ...(/undefined|NaN/.test(`${key} ${value}`)
        ? []
        : ['a value where the text says "undefined" or "NaN"']),
    ]);
    if (isPlanned) this.#usual = (this.#usual ?? [...own]).filter((one) => own.has(one));
    const missing = this.#usual?.find((one) => !own.has(one));
    return missing && `lack ${missing}`;
  }

  /** The flow's `id` may keep state, so it is called only once a part of the first input recurs. */
  #repeatsId(content: Content, isPlanned: boolean): boolean {
    if (this.#unique === undefined) return false;
    const { key, value, headers } = content;
    const parts = new Set<unknown>([
      key,
      ...Object.values(headers),
      ...(value?.split(/[,{}]/) ?? []),
    ]);
    const earlier = this.#first[this.#held.length];
    if (this.#first.length === 0) this.#onlyInFirst = [...parts];
    else if (isPlanned) this.#onlyInFirst = this.#onlyInFirst.filter((one) => !parts.has(one));
    if (isPlanned || earlier === undefined) return false;
    if (this.#held.length === 0 && !this.#onlyInFirst.some((one) => parts.has(one))) return false;
    const { name: topic, id } = this.#unique.end;
    const place = { topic, partition: 0, machine: 'load', keyBytes: null, valueBytes: null };
    const [first, own] = [earlier, content].map(
      ({ bytes: _, ...one }, offset) => idsIfReadable(id, { ...place, ...one, offset })[0],
    );
    return own !== undefined && own === first;
  }
}
