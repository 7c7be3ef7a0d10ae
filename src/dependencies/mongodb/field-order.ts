/** Sorts the fields that the server puts in a random order, so that each run reads the same. */
import { getOrCreate } from '../../base/collections.ts';
import { type Document, isDocument } from './bson.ts';

export class FieldOrder {
  readonly #unordered = new Map<string, Set<string>>();

  add(namespace: string, fields: readonly string[]): void {
    for (const name of fields) getOrCreate(this.#unordered, namespace, () => new Set()).add(name);
  }

  /** The other fields keep their places. */
  sorted(namespace: string, document: Document): Document {
    const unordered = this.#unordered.get(namespace);
    if (unordered === undefined || !isDocument(document)) return document;
    const moved = Object.keys(document)
      .filter((name) => unordered.has(name))
      .sort();
    const names = Object.keys(document).map((name) =>
      unordered.has(name) ? moved.shift()! : name,
    );
    return Object.fromEntries(names.map((name) => [name, document[name]]));
  }
}
