/**
 * PostgreSQL gives each connection a process id and a secret, with which a client cancels a query.
 * As a connection pooler does, this gives the client a key of its own, and translates that back.
 */

import type { ResponseMask } from '../../services/observed/protocol.ts';

const cancelRequest = 80_877_102;
const [backendKeyData, readyForQuery] = [75, 90];
/** Above every process id of Linux. */
const firstAlias = 1 << 23;

const bufferOf = (bytes: Uint8Array): Buffer =>
  Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes);

export class CancelKeys implements ResponseMask {
  /** The connections that have sent a StartupMessage, and have not got their key. */
  readonly #loggingIn = new Set<number>();
  /** By connection. */
  readonly #keys = new Map<number, Uint8Array>();

  received(connection: number, given: Uint8Array): Uint8Array {
    const bytes = bufferOf(given);
    for (let at = 0, end = 0; at < bytes.length && this.#loggingIn.has(connection); at = end) {
      end = at + 5 > bytes.length ? Infinity : at + 1 + bytes.readUInt32BE(at + 1);
      // After a part of a message, the client gets the server's own key.
      if (end > bytes.length || bytes[at] === readyForQuery) this.#loggingIn.delete(connection);
      else if (bytes[at] === backendKeyData && end - at >= 13) {
        this.#loggingIn.delete(connection);
        this.#keys.set(connection, Buffer.from(bytes.subarray(at + 5, end)));
        const masked = Buffer.from(bytes).fill(0, at + 5, end);
        masked.writeUInt32BE(firstAlias + connection, at + 5);
        return masked;
      }
    }
    return bytes;
  }

  sent(connection: number, given: Uint8Array): Uint8Array {
    const bytes = bufferOf(given);
    if (bytes.length < 12 || bytes.readUInt32BE(0) !== bytes.length) return bytes;
    if (bytes.readUInt16BE(4) === 3) this.#loggingIn.add(connection);
    const key = this.#keys.get(bytes.readUInt32BE(8) - firstAlias);
    const cancels = bytes.readUInt32BE(4) === cancelRequest && key?.length === bytes.length - 8;
    return cancels ? Buffer.concat([bytes.subarray(0, 8), key]) : bytes;
  }
}
