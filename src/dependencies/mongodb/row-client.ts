/** Inserts the documents of the load. */

import { ObjectId, serialize } from 'bson';
import type { RowClient, RowPlace } from '../../services/load/row-client.ts';
import { documentOf } from './bson.ts';
import { logIn } from './real/login.ts';
import { encodeRequest, errorOf, parseResponse } from './wire.ts';

/** A shutdown, a new primary or an interrupt. The document may be stored. */
const inDoubt = [91, 189, 11_600, 11_601, 11_602];
const writeConcern = { w: 'majority', j: true };

const hex = (value: number, digits: number): string => value.toString(16).padStart(digits, '0');

/** The server would generate a random one. */
const idOf = ({ nowMs, serial }: RowPlace): ObjectId =>
  new ObjectId(hex(Math.floor(nowMs / 1000), 8) + hex(serial, 16));

export const mongodbRows: RowClient = {
  async logIn(line, login) {
    await line.exchange(encodeRequest({ ping: 1, $db: 'admin' }), parseResponse);
    await logIn(line, login);
  },
  insertOf(insert, row, place) {
    const bytes = serialize({ ...row, _id: row._id ?? idOf(place) }, { ignoreUndefined: true });
    const documents = [documentOf(Buffer.from(bytes))];
    return async (line, { database: $db = 'app' }) => {
      const request = encodeRequest({ insert, documents, writeConcern, $db });
      const response = await line.exchange(request, parseResponse);
      const error = errorOf(response);
      if (inDoubt.includes(Number((response.writeErrors?.[0] ?? response).code)))
        throw new Error(error!);
      return error;
    };
  },
};
