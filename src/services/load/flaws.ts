/** Finds how an input differs from the planned ones in a way that the end of a list can cause. */

import type { DeclaredEnd } from '../flow/ends.ts';
import type { FlowRecord } from '../flow/flow.ts';
import { idsIfReadable, idsOf } from '../flow/items.ts';
import type { Repeats } from './repeats.ts';

/** With a binary schema, `value` shows no missing field. */
export interface Content extends Pick<FlowRecord, 'key' | 'value' | 'headers'> {
  readonly url?: string;
  readonly bytes: readonly (Uint8Array | null)[];
}

/** The input of a flow that forbids duplicates. */
interface UniqueEnd {
  readonly end: DeclaredEnd;
  readonly repeats: Repeats;
}

/** Bounds the memory for the inputs that are kept to be compared. */
export const mostKept = 10_000;

function recordOf(
  { name }: DeclaredEnd,
  { bytes: _, ...content }: Content,
  offset: number,
): FlowRecord {
  const place = { topic: name, partition: 0, offset, machine: 'load' };
  return { ...place, keyBytes: null, valueBytes: null, ...content };
}

export class Flaws {
  /** The load's topic or route as the input of a flow. */
  readonly #end: DeclaredEnd | undefined;
  readonly #unique: UniqueEnd | undefined;
  #first: Content | undefined;
  /** What all planned inputs have. Each is named by the flaw of an input without it. */
  #usualTraits: string[] | undefined;
  /** For each part of an input that could be an id, whether no other input has it. */
  readonly #isUniquePart = new Map<string, boolean>();
  /** The first inputs, until their ids are needed. */
  readonly #unread: { readonly record: FlowRecord; readonly isPlanned: boolean }[] = [];
  readonly #ids = new Set<string>();
  #repeatsOnPurpose = false;
  #count = 0;

  constructor(end: DeclaredEnd | undefined, unique: UniqueEnd | undefined) {
    this.#end = end;
    this.#unique = unique;
  }

  /** Call it once for each input, in order. Throws if a lack hides the id from the flow. */
  of(content: Content, isPlanned: boolean): string[] {
    this.#first ??= content;
    const flaws = this.#lacksOf(content, isPlanned);
    // However rare it is, such an input would make the trial inconclusive.
    if (flaws[0] && this.#breaksId(content) && !this.#breaksId(this.#first))
      throw new Error(`the next inputs ${flaws[0]}, and the flow cannot read their id`);
    if (this.#unique === undefined) return flaws;
    const { end, repeats } = this.#unique;
    if (repeats.add(content.bytes, isPlanned)) flaws.push('repeat earlier inputs');
    if (this.#repeatsOnPurpose || repeats.areIntended) return flaws;
    const record = recordOf(end, content, this.#count);
    if (this.#mayRepeatId(content, isPlanned)) {
      if (this.#repeatsId(end, record)) flaws.push('repeat earlier ids');
    } else if (this.#count < mostKept) this.#unread.push({ record, isPlanned });
    this.#count++;
    return flaws;
  }

  /** Past the end of a list, JSON omits the field, and a template string contains "undefined". */
  #lacksOf({ key, value, headers, url }: Content, isPlanned: boolean): string[] {
    const fields = value?.startsWith('{') ? (value.match(/"\w+"(?=:)/g) ?? []) : [];
    const text = [key, value, url, ...Object.values(headers)].join(' ');
    const traits = new Set([
      ...fields.map((name) => `lack the field ${name}`),
      ...(key === null ? [] : ['lack a key']),
      ...(value === null ? [] : ['lack a value']),
      ...(/undefined|NaN/.test(text) ? [] : ['contain "undefined" or "NaN"']),
    ]);
    if (isPlanned)
      this.#usualTraits = (this.#usualTraits ?? [...traits]).filter((one) => traits.has(one));
    return this.#usualTraits?.filter((one) => !traits.has(one)) ?? [];
  }

  #breaksId(content: Content): boolean {
    if (this.#end === undefined) return false;
    try {
      idsOf(this.#end.id, recordOf(this.#end, content, 0));
      return false;
    } catch {
      return true;
    }
  }

  #repeatsId({ id }: DeclaredEnd, record: FlowRecord): boolean {
    const isKnown = (one: FlowRecord): boolean => {
      const [own] = idsIfReadable(id, one);
      if (own === undefined) return false;
      if (this.#ids.has(own)) return true;
      if (this.#ids.size < mostKept) this.#ids.add(own);
      return false;
    };
    for (const earlier of this.#unread.splice(0))
      if (isKnown(earlier.record) && earlier.isPlanned) this.#repeatsOnPurpose = true;
    return !this.#repeatsOnPurpose && isKnown(record);
  }

  /** The flow's `id` may keep state, so it is not called until a unique part of an input recurs. */
  #mayRepeatId({ key, value, headers }: Content, isPlanned: boolean): boolean {
    if (this.#ids.size > 0) return true;
    const parts = new Set([key, ...Object.values(headers), ...(value?.split(/[,{}]/) ?? [])]);
    for (const part of parts) {
      if (part === null) continue;
      const isUnique = this.#isUniquePart.get(part);
      if (isUnique && !isPlanned) return true;
      if (this.#count === 0 || isUnique !== undefined || this.#looksLikeId(part))
        this.#isUniquePart.set(part, isUnique === undefined);
    }
    return false;
  }

  #looksLikeId(part: string): boolean {
    return this.#count < mostKept && /id"\s*:|[a-z][-_]?\d|\d{5}/i.test(part);
  }
}
