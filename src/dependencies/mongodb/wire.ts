/** MongoDB's messages. */
import { bytesOf, type Document, documentOf, jsonOf } from './bson.ts';

export interface Message {
  readonly id: number;
  readonly body: Document;
  /** An OP_QUERY, which drivers use for their first `hello`. */
  readonly isLegacy: boolean;
  /** False for a write with `w: 0`. */
  readonly expectsResponse: boolean;
}

const [opReply, opQuery, opMessage] = [1, 2004, 2013];

export const lengthOf = (bytes: Buffer): number | null =>
  bytes.length < 16 || bytes.length < bytes.readInt32LE(0)
    ? null
    : Math.max(16, bytes.readInt32LE(0));

/** Null for anything but a well-formed command or response. */
export function decode(bytes: Buffer): Message | null {
  const documentAt = (at: number): Document =>
    documentOf(bytes.subarray(at, at + bytes.readInt32LE(at)));
  const [id, code] = [bytes.readInt32LE(4), bytes.readInt32LE(12)];
  try {
    if (code === opQuery) {
      const end = bytes.indexOf(0, 20);
      const [$db, collection] = bytes.toString('utf8', 20, end).split('.');
      const query = documentAt(end + 9);
      const body = { ...(query.$query ?? query), $db };
      return collection === '$cmd' ? { id, body, isLegacy: true, expectsResponse: true } : null;
    }
    if (code !== opMessage) return null;
    const flags = bytes.readUInt32LE(16);
    let body: Document = {};
    for (let at = 20; at < bytes.length - 4 * (flags & 1);) {
      const end = at + 1 + Math.max(5, bytes.readInt32LE(at + 1));
      if (bytes[at] === 0) body = { ...documentAt(at + 1), ...body };
      else {
        const name = bytes.indexOf(0, at + 5);
        const documents: Document[] = [];
        for (let next = name + 1; next < end; next += bytes.readInt32LE(next))
          documents.push(documentAt(next));
        body[bytes.toString('utf8', at + 5, name)] = documents;
      }
      at = end;
    }
    return { id, body, isLegacy: false, expectsResponse: (flags & 2) === 0 };
  } catch {
    return null;
  }
}

export function parseResponse(bytes: Buffer): { length: number; value: Document } | null {
  const length = lengthOf(bytes);
  return length === null ? null : { length, value: decode(bytes.subarray(0, length))?.body ?? {} };
}

export function encodeRequest(body: Document, id = 0, expectsResponse = true): Buffer {
  const bytes = framed(bytesOf(body), 21, opMessage);
  bytes.writeInt32LE(id, 4);
  bytes[16] = expectsResponse ? 0 : 2;
  return bytes;
}

export function encodeResponse(body: Uint8Array, { id, isLegacy }: Message): Buffer {
  const bytes = isLegacy ? framed(body, 36, opReply) : framed(body, 21, opMessage);
  bytes.writeInt32LE(id, 8);
  if (isLegacy) bytes[32] = 1;
  return bytes;
}

function framed(body: Uint8Array, headerLength: number, code: number): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(headerLength), body]);
  bytes.writeInt32LE(bytes.length, 0);
  bytes.writeInt32LE(code, 12);
  return bytes;
}

export const nameOf = (command: Document): string =>
  (Object.keys(command)[0] ?? '').replace('findandmodify', 'findAndModify');

/** The message of a failed command, or of its first failed write. */
export function errorOf(response: Document): string | null {
  const failed = Number(response.ok) === 1 ? response.writeErrors?.[0] : response;
  if (failed === undefined) return null;
  // Only these say which rule of a validator a document breaks.
  const details = failed.errInfo?.details;
  const rules = details && jsonOf(details.schemaRulesNotSatisfied ?? details);
  return `${failed.errmsg}${rules ? `: ${rules.slice(0, 500)}` : ''}`;
}
