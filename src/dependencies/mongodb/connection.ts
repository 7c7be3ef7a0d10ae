/** A connection to the real mongod. */

import { ServerError } from '../../services/context/real-server.ts';
import { ServerSocket } from '../../services/lock-step/socket.ts';
import type { Document } from './bson.ts';
import { isSystemDatabase, partsOf } from './commands.ts';
import { encodeRequest, errorOf, nameOf, parseResponse } from './wire.ts';

export class MongoConnection extends ServerSocket {
  /** The server's name for it. */
  readonly connectionId: unknown = this.run({ isMaster: 1 }).connectionId;

  /** The response may be an error. */
  attempt(command: Document, $db = 'admin'): Document {
    this.send(encodeRequest({ ...command, $db }));
    return this.read(parseResponse);
  }

  run(command: Document, $db = 'admin'): Document {
    const response = this.attempt(command, $db);
    const error = errorOf(response);
    if (error !== null) throw new ServerError(`${nameOf(command)} failed: ${error}`);
    return response;
  }

  /** Those of the trial. */
  databases(): string[] {
    return this.run({ listDatabases: 1, nameOnly: true })
      .databases.map(({ name }: Document) => name)
      .filter((name: string) => !isSystemDatabase(name));
  }

  /** The namespaces of the trial's collections that match `filter`, sorted. */
  collections(filter: Document): string[] {
    const namesIn = (database: string): string[] =>
      this.run({ listCollections: 1, nameOnly: true, filter }, database).cursor.firstBatch.map(
        ({ name }: Document) => `${database}.${name}`,
      );
    return this.databases().flatMap(namesIn).sort();
  }

  find(namespace: string, filter: Document): Document[] {
    const [database, collection] = partsOf(namespace);
    let { cursor } = this.run({ find: collection, filter, batchSize: 1e6 }, database);
    let found: Document[] = cursor.firstBatch;
    while (!cursor.id.isZero()) {
      ({ cursor } = this.run({ getMore: cursor.id, collection }, database));
      found = found.concat(cursor.nextBatch);
    }
    return found;
  }
}
