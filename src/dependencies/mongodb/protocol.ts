/** The commands of one connection as fault points, and the errors that faults inject. */
import type { Protocol } from '../../services/effects/protocol.ts';
import { type Document, decode, encodeRequest, lengthOf, nameOf } from './wire.ts';

export const writes = /^(insert|update|delete|findAndModify|bulkWrite|commitTransaction)$/;
export const reads = /^(find|getMore|aggregate|count|distinct)$/;

/** A field that makes the simulated server respond with this error. */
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
          const failing = { ...body, [injected]: errorFor(body, isRetriable, variant) };
          return { request: encodeRequest(failing, message.id, expectsResponse), response: null };
        },
      };
    },
    response(bytes) {
      const length = lengthOf(bytes);
      return length === null ? null : { length, id: bytes.readInt32LE(8) };
    },
  };
}

/** The labels are those by which a driver decides what to retry. */
function errorFor(command: Document, isRetriable: boolean, variant: number): Document {
  const error = (code: number, codeName: string, errmsg: string, label?: string): Document => ({
    ok: 0,
    errmsg,
    code,
    codeName,
    ...(label && { errorLabels: [label] }),
  });
  const name = nameOf(command);
  if (!isRetriable)
    return writes.test(name)
      ? error(14031, 'OutOfDiskSpace', 'No space left on device')
      : error(13, 'Unauthorized', `not authorized on ${command.$db} to execute command`);
  const transient = 'TransientTransactionError';
  if (name === 'commitTransaction')
    return error(251, 'NoSuchTransaction', 'Transaction has been aborted.', transient);
  const isInTransaction = command.autocommit === false;
  if (isInTransaction && writes.test(name))
    return error(112, 'WriteConflict', 'Write conflict during plan execution', transient);
  const label = isInTransaction ? transient : command.txnNumber && 'RetryableWriteError';
  return variant % 2 === 0 && writes.test(name)
    ? error(10107, 'NotWritablePrimary', 'not primary', label)
    : error(11602, 'InterruptedDueToReplStateChange', 'operation was interrupted', label);
}
