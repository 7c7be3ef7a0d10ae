/**
 * Ends a load whose list runs out or starts over, because a long wait needs more inputs than the
 * scenario plans. A load may also make a rare bad input on purpose. So a doubtful input and those
 * after it are held back, until enough usual inputs show that it is rare.
 */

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

/** This many doubtful inputs among the held ones end the load. */
const mostDoubtful = 20;
/** Doubtful inputs are rare if they are less than one in this many. */
const rareOneIn = 5;

function recordOf(
  { name }: DeclaredEnd,
  { bytes: _, ...content }: Content,
  offset: number,
): FlowRecord {
  const place = { topic: name, partition: 0, offset, machine: 'load' };
  return { ...place, keyBytes: null, valueBytes: null, ...content };
}

export class Supply {
  /** The load's topic or route as the input of a flow. */
  readonly #end: DeclaredEnd | undefined;
  readonly #unique: UniqueEnd | undefined;
  /** The first inputs. A list that starts over repeats their ids. */
  readonly #first: Content[] = [];
  readonly #firstIds: (string | undefined)[] = [];
  /** The parts of the first input that no other planned input has. */
  #onlyInFirst: unknown[] = [];
  /** The flaws, such as `lack a key`, that no planned input has. */
  #unusualFlaws: string[] | undefined;
  readonly #held: (() => void)[] = [];
  #doubtful = 0;

  constructor(end: DeclaredEnd | undefined, unique: UniqueEnd | undefined) {
    this.#end = end;
    this.#unique = unique;
  }

  /** The inputs that are held back now. */
  get held(): number {
    return this.#held.length;
  }

  /** Calls `send` now, later or never, in the order of the inputs. Throws if the list has run out. */
  offer(content: Content, isPlanned: boolean, send: () => void): void {
    const lack = this.#lackOf(content, isPlanned);
    // However rare it is, such an input would make the trial inconclusive.
    if (lack && this.#breaksId(content) && !this.#breaksId(this.#first[0]!))
      throw new Error(`the next inputs ${lack}, and the flow cannot read their id`);
    const doubt = [
      lack,
      this.#unique?.repeats.add(content.bytes, isPlanned) && 'repeat earlier inputs',
      this.#repeatsId(content, isPlanned) && 'repeat the first ids',
    ].find(Boolean);
    if (this.#first.length < mostDoubtful * rareOneIn) this.#first.push(content);
    this.#held.push(send);
    if (doubt && ++this.#doubtful === mostDoubtful)
      throw new Error(`${mostDoubtful} of the last ${this.#held.length} inputs ${doubt}`);
    if (this.#held.length <= this.#doubtful * rareOneIn) return;
    this.#doubtful = 0;
    for (const one of this.#held.splice(0)) one();
  }

  /** Past the end of a list, JSON omits the field, and a template string contains "undefined". */
  #lackOf({ key, value, headers, url }: Content, isPlanned: boolean): string | undefined {
    const fields = value?.startsWith('{') ? (value.match(/"\w+"(?=:)/g) ?? []) : [];
    const text = [key, value, url, ...Object.values(headers)].join(' ');
    const absentFlaws = new Set([
      ...fields.map((name) => `lack the field ${name}`),
      ...(key === null ? [] : ['lack a key']),
      ...(value === null ? [] : ['lack a value']),
      ...(/undefined|NaN/.test(text) ? [] : ['contain "undefined" or "NaN"']),
    ]);
    if (isPlanned)
      this.#unusualFlaws = (this.#unusualFlaws ?? [...absentFlaws]).filter((one) =>
        absentFlaws.has(one),
      );
    return this.#unusualFlaws?.find((one) => !absentFlaws.has(one));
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

  /** The flow's `id` may keep state, so it is called only once a part of the first input recurs. */
  #repeatsId(content: Content, isPlanned: boolean): boolean {
    if (this.#unique === undefined) return false;
    const { key, value, headers } = content;
    const parts = new Set<unknown>([
      key,
      ...Object.values(headers),
      ...(value?.split(/[,{}]/) ?? []),
    ]);
    if (this.#first.length === 0) this.#onlyInFirst = [...parts];
    else if (isPlanned) this.#onlyInFirst = this.#onlyInFirst.filter((one) => !parts.has(one));
    if (isPlanned) return false;
    if (this.#held.length === 0 && !this.#onlyInFirst.some((one) => parts.has(one))) return false;
    const { end } = this.#unique;
    const idOf = (one: Content, offset: number): string | undefined =>
      idsIfReadable(end.id, recordOf(end, one, offset))[0];
    for (const one of this.#first.slice(this.#firstIds.length))
      this.#firstIds.push(idOf(one, this.#firstIds.length));
    const own = idOf(content, this.#first.length);
    return own !== undefined && this.#firstIds.includes(own);
  }
}
