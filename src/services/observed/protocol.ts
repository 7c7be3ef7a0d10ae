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
  /** A response to the request of a `Failure` that the client must not get. */
  readonly isHidden?: boolean;
}

/**
 * How a request fails. A harmless request takes its place, so that the responses of the connection
 * stay in order.
 */
export interface Failure {
  /** Null: the server gets nothing more on this connection. */
  readonly request: Uint8Array | null;
  /** Null: the server's own response is the error. */
  readonly response: Uint8Array | null;
  /** The name of the error, for stories. */
  readonly error?: string;
}

export interface RequestFrame extends Frame {
  readonly effect?: Effect | undefined;
  readonly isHeartbeat?: boolean;
  /** `variant`, from 0, may select among retriable errors. `lasts`: retries fail too. */
  fail?(isRetriable: boolean, variant?: number, lasts?: boolean): Failure;
  /** An error in place of the `response` to a handled request. Null resets the connection. */
  failAfter?(response: NodeBuffer): Uint8Array | null;
  /** Equal for a request and its retries by the client library. The default is its operation. */
  retryKey?(): string;
  /** The text of the records that it sends. If a fault rejects it, no broker sees them. */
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
 * Replaces a value that a server generates for each connection, such as a key, so that one stored
 * start-up fits every start. It serves one process, and sees all connections that it opens.
 */
export interface ResponseMask {
  /** Only during the start-up. Returns what the program gets. */
  received(connection: number, bytes: Uint8Array): Uint8Array;
  /** Returns what the server gets. */
  sent(connection: number, bytes: Uint8Array): Uint8Array;
}
