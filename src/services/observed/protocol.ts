/** What fault points need to know about the protocol of one connection. */
import type { Effect } from './effect-kinds.ts';

/** `Buffer`. The package's types must also compile in a project without Node's types. */
export type NodeBuffer = typeof globalThis extends {
  Buffer: { isBuffer(one: unknown): one is infer T };
}
  ? T
  : Uint8Array;

export interface Frame {
  readonly length: number;
  /** Equal for a request and its response. Null if there is no counterpart. */
  readonly id: number | null;
  /** True for a response that the client must not get, because a `Failure` sent the request. */
  readonly isHidden?: boolean;
}

/**
 * How to make a request fail. A harmless request is sent in its place, so that the responses on the
 * connection stay in order.
 */
export interface Failure {
  /** The request to send instead. If null, the server gets nothing more on this connection. */
  readonly request: Uint8Array | null;
  /** The error response for the client. If null, the server's own response is the error. */
  readonly response: Uint8Array | null;
  /** The name of the error, for stories. */
  readonly error?: string;
}

export interface RequestFrame extends Frame {
  readonly effect?: Effect | undefined;
  readonly isHeartbeat?: boolean;
  /** Builds a failure. `variant` (from 0) may pick a retriable error. `lasts`: retries fail too. */
  fail?(isRetriable: boolean, variant?: number, lasts?: boolean): Failure;
  /** An error in place of the `response` to a handled request. Null resets the connection. */
  failAfter?(response: NodeBuffer): Uint8Array | null;
  /** Equal for a request and its retries by the client library. The default is its operation. */
  retryKey?(): string;
  /** The text of the request's records. If a fault rejects the request, no broker sees them. */
  records?(): string;
}

/** Each method reads the first frame of `bytes`, and returns null while that is incomplete. */
export interface Protocol {
  request(bytes: NodeBuffer): RequestFrame | null;
  response(bytes: NodeBuffer): Frame | null;
}

/** For bytes that are passed on unread. */
export const opaque = ({ length }: NodeBuffer): Frame => ({ length, id: null });

/**
 * Masks a value that a server generates for each connection, such as a key, so that one snapshot
 * fits every start. One mask serves one process, and sees all connections of that process.
 */
export interface ResponseMask {
  /** Called only during start-up, with bytes from the server. Returns the bytes for the program. */
  received(connection: number, bytes: Uint8Array): Uint8Array;
  /** Called with bytes from the program. Returns the bytes for the server. */
  sent(connection: number, bytes: Uint8Array): Uint8Array;
}
