/** A connection to a real server. No outcome depends on how long the server takes. */

import { type RealServer, ServerError } from '../context/real-server.ts';

/** Only a server that hangs reaches it, which makes the trial inconclusive. */
const mostWaitMs = 60_000;

/** Returns null while the response is incomplete. */
export type Parse<T> = (bytes: Buffer) => { readonly length: number; readonly value: T } | null;

export class ServerSocket {
  readonly #server: RealServer;
  readonly #id: number;
  #unsent: Uint8Array[] = [];
  #unread = Buffer.alloc(0);

  constructor(server: RealServer) {
    this.#server = server;
    this.#id = server.connect();
  }

  /** The bytes leave with the next `poll`. */
  send(bytes: Uint8Array): void {
    this.#unsent.push(bytes);
  }

  /** The next response, if it is complete before the server pauses for `waitMs`. */
  poll<T>(parse: Parse<T>, waitMs: number): T | undefined {
    for (;;) {
      const parsed = this.#unread.length === 0 ? null : parse(this.#unread);
      if (parsed !== null) {
        this.#unread = this.#unread.subarray(parsed.length);
        return parsed.value;
      }
      const unsent = this.#unsent.splice(0);
      const bytes = this.#server.exchange(
        this.#id,
        unsent.length > 0 ? Buffer.concat(unsent) : null,
        waitMs,
      );
      if (bytes.length === 0) return undefined;
      this.#unread = Buffer.concat([this.#unread, bytes]);
    }
  }

  read<T>(parse: Parse<T>): T {
    return this.poll(parse, mostWaitMs) ?? hang();
  }

  close(): void {
    this.#server.close(this.#id);
  }
}

/** Repeats `isSettled` with growing waits until it returns true. */
export function settle(isSettled: (waitMs: number) => boolean): void {
  for (let [waitMs, totalMs] = [3, 0]; !isSettled(waitMs); waitMs = Math.min(2 * waitMs, 50)) {
    totalMs += waitMs;
    if (totalMs > mostWaitMs) hang();
  }
}

function hang(): never {
  throw new ServerError(`the server did not respond within ${mostWaitMs / 1000} s of real time`);
}
