/** Reads from the oplog which documents have been committed. */
import { EJSON, type Timestamp } from 'bson';
import type { MongoConnection } from './connection.ts';
import { type Document, jsonOf } from './wire.ts';

/** A document as JSON, or null if it is gone. Without an id, the whole collection is gone. */
export type Change = readonly [namespace: string, id: string | null, document: string | null];

export class Oplog {
  readonly #connection: MongoConnection;
  #last: Timestamp;

  constructor(connection: MongoConnection) {
    this.#connection = connection;
    this.#last = connection.run({ ping: 1 }).operationTime;
  }

  /** What has changed since the last call. An updated document has its latest content. */
  read(): { readonly time: Timestamp; readonly changes: Change[] }[] {
    const entries = this.#connection.find('local', 'oplog.rs', { ts: { $gt: this.#last } });
    this.#last = entries.at(-1)?.ts ?? this.#last;
    return entries.map((entry) => ({ time: entry.ts, changes: this.#changesOf(entry) }));
  }

  #changesOf({ op, ns, o, o2 }: Document): Change[] {
    if (o.applyOps) return o.applyOps.flatMap((one: Document) => this.#changesOf(one));
    if (/^(admin|config|local)\./.test(ns)) return [];
    const stored = (name: string, one: Document): Change => [
      name,
      EJSON.stringify(one._id),
      jsonOf(one),
    ];
    const current = (name: string, filter: Document): Change[] => {
      const dot = name.indexOf('.');
      return this.#connection
        .find(name.slice(0, dot), name.slice(dot + 1), filter)
        .map((one) => stored(name, one));
    };
    if (op === 'i') return [stored(ns, o)];
    if (op === 'u') return current(ns, { _id: { $eq: o2._id } });
    if (op === 'd') return [[ns, EJSON.stringify(o._id), null]];
    if (op === 'c' && o.drop) return [[ns.replace('$cmd', () => o.drop), null, null]];
    if (op !== 'c' || !o.renameCollection) return [];
    return [[o.renameCollection, null, null], [o.to, null, null], ...current(o.to, {})];
  }
}
