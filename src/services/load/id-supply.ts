/**
 * Ends a load whose ids start over or run out after its planned inputs. The `id` of a flow may keep
 * state, so it is called only for an input whose text suggests one of those two cases.
 */

import type { DeclaredEnd } from '../flow/ends.ts';
import type { FlowRecord } from '../flow/flow.ts';
import { idsIfReadable } from '../flow/items.ts';

export type Content = Pick<FlowRecord, 'key' | 'value' | 'headers'>;

/** The key, the header values, and each field of a JSON value with and without its value. */
const partsOf = ({ key, value, headers }: Content): Set<unknown> =>
  new Set([
    key,
    ...Object.values(headers),
    ...(value?.split(/[,{}]/) ?? []),
    ...(value?.match(/"[^"]*":/g) ?? []),
  ]);

export class IdSupply {
  readonly #end: DeclaredEnd;
  readonly #mustBeUnique: boolean;
  #first: Content | undefined;
  /** The parts of the first input that no other planned input has. */
  #onlyInFirst: unknown[] = [];
  /** The parts that every planned input has. */
  #inAll: unknown[] = [];

  constructor(end: DeclaredEnd, mustBeUnique: boolean) {
    this.#end = end;
    this.#mustBeUnique = mustBeUnique;
  }

  /** Throws if an input after the planned ones has no readable id, or the id of the first input. */
  add(content: Content, isPlanned: boolean): void {
    const parts = partsOf(content);
    if (this.#first === undefined) {
      this.#first = content;
      this.#onlyInFirst = this.#inAll = [...parts];
    } else if (isPlanned) {
      this.#onlyInFirst = this.#onlyInFirst.filter((one) => !parts.has(one));
      this.#inAll = this.#inAll.filter((one) => parts.has(one));
    } else {
      const mayRepeat = this.#mustBeUnique && this.#onlyInFirst.some((one) => parts.has(one));
      if (!mayRepeat && this.#inAll.every((one) => parts.has(one))) return;
      const [firstId, id] = [this.#first, content].map((one, at) => this.#idOf(one, at));
      // A record with a schema is not decoded here.
      if (firstId === undefined) return;
      if (id === undefined) throw new Error('it has no id');
      if (mayRepeat && id === firstId) throw new Error(`it repeats the id ${id}`);
    }
  }

  #idOf(content: Content, offset: number): string | undefined {
    const { name: topic, id } = this.#end;
    const place = { topic, partition: 0, offset, machine: 'load' };
    return idsIfReadable(id, { ...place, ...content, keyBytes: null, valueBytes: null })[0];
  }
}
