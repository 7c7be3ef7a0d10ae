/** Pairs the commands of one connection with their responses. Reads and writes are fault points. */

import type { DecodedFrame, DecodedRequest } from '../../services/effects/decoding/decoder.ts';
import { Unreadable } from '../../services/effects/decoding/unreadable.ts';
import { bytesOf, type Document, jsonOf } from './bson.ts';
import { injected, operationOf, reads, writes } from './protocol.ts';
import { decode, encodeRequest, encodeResponse, lengthOf, type Message, nameOf } from './wire.ts';

export interface CommandFrame extends DecodedRequest {
  readonly message: Message;
}

export interface ResponseFrame extends DecodedFrame {
  /** Undefined for the later responses of a stream, such as those to `hello`. */
  readonly to: Message | undefined;
}

/** The server's `maxMessageSizeBytes`. */
const mostBytes = 48_000_000;

function checkedLengthOf(bytes: Buffer): number | null {
  if (bytes.length >= 4 && (bytes.readInt32LE(0) < 16 || bytes.readInt32LE(0) > mostBytes))
    throw new Unreadable("bytes that are not MongoDB's protocol");
  return lengthOf(bytes);
}

export class MongodbDecoder {
  /** By id, the commands that have no response yet. */
  readonly awaited = new Map<number, Message>();

  request(bytes: Buffer): CommandFrame | null {
    const length = checkedLengthOf(bytes);
    if (length === null) return null;
    const message = decode(bytes.subarray(0, length));
    if (message === null) throw new Unreadable('a compressed, outdated or malformed message');
    const { body, expectsResponse } = message;
    if (expectsResponse) this.awaited.set(message.id, message);
    const frame = { length, id: expectsResponse ? message.id : null, message };
    if (![writes, reads, /^createIndexes$/].some((one) => one.test(nameOf(body)))) return frame;
    return {
      ...frame,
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
  }

  response(bytes: Buffer): ResponseFrame | null {
    const length = checkedLengthOf(bytes);
    if (length === null) return null;
    const id = bytes.readInt32LE(8);
    const to = this.awaited.get(id);
    this.awaited.delete(id);
    return { length, id, to };
  }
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
