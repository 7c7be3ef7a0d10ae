/** What the server's TTL monitor would delete. The monitor is off, because it counts real time. */
import { bytesOf, type Document } from './bson.ts';
import { partsOf } from './commands.ts';
import type { MongoConnection } from './connection.ts';

/** One `delete` for each TTL index, as BSON in base64. */
export function expiryCommands(admin: MongoConnection, wallMs: number): string[] {
  return admin.collections({ type: 'collection' }).flatMap((namespace) => {
    const [$db, name] = partsOf(namespace);
    if (name.startsWith('system.')) return [];
    const indexes: Document[] = admin.run({ listIndexes: name }, $db).cursor.firstBatch;
    return indexes.flatMap(({ key, expireAfterSeconds, partialFilterExpression = {} }) => {
      const [path, another] = Object.keys(key);
      if (expireAfterSeconds === undefined || another !== undefined) return [];
      const expired = { [path!]: { $lte: new Date(wallMs - 1000 * Number(expireAfterSeconds)) } };
      const deletes = [{ q: { $and: [expired, partialFilterExpression] }, limit: 0 }];
      return bytesOf({ delete: name, deletes, $db }).toString('base64');
    });
  });
}
