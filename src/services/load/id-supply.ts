/**
 * Ends a load whose list of ids runs out or starts over after its planned inputs. It reads inputs
 * as text, so it does not check a load with a binary schema.
 */

import type { DeclaredEnd } from '../flow/ends.ts';
import type { FlowRecord } from '../flow/flow.ts';
import { idsIfReadable } from '../flow/items.ts';

export type Content = Pick<FlowRecord, 'key' | 'value' | 'headers'>;

export class IdSupply {
  readonly #end: DeclaredEnd | undefined;
  #first: Content | undefined;
  /** The key, header values and JSON fields of the first input that no other planned one has. */
  #onlyInFirst: unknown[] = [];
  /** The names of the JSON fields that every planned input has. */
  #usualFields: string[] | undefined;

  /** `end` is the input of a flow that forbids duplicates, if the load writes to one. */
  constructor(end: DeclaredEnd | undefined) {
    this.#end = end;
  }

  /** Throws if an input after the planned ones lacks a usual field, or has the first input's id. */
  add(content: Content, isPlanned: boolean): void {
    if (content.value?.startsWith('{')) this.#checkFields(content.value, isPlanned);
    if (this.#end !== undefined) this.#checkId(this.#end, content, isPlanned);
  }

  /** Beyond the end of a list, a field is undefined, which JSON leaves out. */
  #checkFields(value: string, isPlanned: boolean): void {
    const fields = new Set(value.match(/"\w+"(?=:)/g));
    if (isPlanned)
      this.#usualFields = (this.#usualFields ?? [...fields]).filter((one) => fields.has(one));
    const missing = this.#usualFields?.find((one) => !fields.has(one));
    if (missing !== undefined) throw new Error(`it lacks the field ${missing}`);
  }

  /** The flow's `id` may keep state, so it is called only if a part of the first input recurs. */
  #checkId({ name: topic, id }: DeclaredEnd, content: Content, isPlanned: boolean): void {
    const { key, value, headers } = content;
    const parts = new Set<unknown>([
      key,
      ...Object.values(headers),
      ...(value?.split(/[,{}]/) ?? []),
    ]);
    if (this.#first === undefined) [this.#first, this.#onlyInFirst] = [content, [...parts]];
    else if (isPlanned) this.#onlyInFirst = this.#onlyInFirst.filter((one) => !parts.has(one));
    else if (this.#onlyInFirst.some((one) => parts.has(one))) {
      const place = { topic, partition: 0, machine: 'load', keyBytes: null, valueBytes: null };
      const [first, own] = [this.#first, content].map(
        (one, offset) => idsIfReadable(id, { ...place, ...one, offset })[0],
      );
      if (own !== undefined && own === first) throw new Error(`it repeats the id ${own}`);
    }
  }
}
