/** What the name of a command says about it. */

import type { Document } from './bson.ts';
import { nameOf } from './wire.ts';

export const writes = /^(insert|update|delete|findAndModify|bulkWrite|commitTransaction)$/;
export const reads = /^(find|getMore|aggregate|count|distinct)$/;

/** A field that makes the simulated server respond with an error. It holds an `Injection`. */
export const injected = 'ordealError';

/** Such as `insert payments`. */
export function operationOf(command: Document): string {
  const name = nameOf(command);
  const collection = name === 'getMore' ? command.collection : command[name];
  return typeof collection === 'string' ? `${name} ${collection.slice(0, 100)}` : name;
}
