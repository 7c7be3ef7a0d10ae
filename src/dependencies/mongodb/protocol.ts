/** The commands of one connection as fault points. */

import type { Protocol } from '../../services/effects/protocol.ts';
import { bytesOf, type Document, jsonOf } from './bson.ts';
import { decode, encodeRequest, encodeResponse, lengthOf, nameOf } from './wire.ts';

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

export function mongodbProtocol(): Protocol {
  return {
    request(bytes) {
      const length = lengthOf(bytes);
      if (length === null) return null;
      const message = decode(bytes.subarray(0, length));
      if (message === null) return { length, id: null };
      const { body, expectsResponse } = message;
      const id = expectsResponse ? message.id : null;
      if (![writes, reads, /^createIndexes$/].some((one) => one.test(nameOf(body))))
        return { length, id };
      return {
        length,
        id,
        effect: { effect: 'request', operation: operationOf(body) },
        fail(isRetriable, variant = 0) {
          const failing = { ...body, [injected]: { isRetriable, variant } };
          return { request: encodeRequest(failing, message.id, expectsResponse), response: null };
        },
        failAfter(given) {
          const response = decode(given)?.body ?? {};
          if (!awaitsReplicas(body) || Number(response.ok) !== 1) return null;
          return encodeResponse(bytesOf({ ...response, writeConcernError }), message);
        },
        retryKey: () => jsonOf([nameOf(body), body.lsid, body.txnNumber ?? message.id]),
      };
    },
    response(bytes) {
      const length = lengthOf(bytes);
      return length === null ? null : { length, id: bytes.readInt32LE(8) };
    },
  };
}

const writeConcernError = {
  code: 64,
  codeName: 'WriteConcernFailed',
  errmsg: 'waiting for replication timed out',
  errInfo: { wtimeout: true },
};

/** The default concern is the majority. In a transaction, only the commit has one. */
const awaitsReplicas = (command: Document): boolean =>
  !reads.test(nameOf(command)) &&
  !(Number(command.writeConcern?.w) <= 1) &&
  (command.autocommit !== false || 'commitTransaction' in command);
