/** What a dependency supplies so that a real server with its protocol is observed as it is. */

import type { EventOrigin } from '../observed/effects.ts';
import type { NodeBuffer } from '../observed/protocol.ts';
import type { ServerLogin } from './login.ts';

/** Reads the first response of `bytes`. Null while that is incomplete. */
export type ParseResponse<T> = (bytes: NodeBuffer) => { length: number; value: T } | null;

/** A connection of Ordeal itself. No fault of the network affects it. */
export interface OwnLine {
  /** One at a time. It rejects if the connection closes. */
  exchange<T>(request: Uint8Array, parse: ParseResponse<T>): Promise<T>;
}

export interface ServerAccess {
  /** The account of Ordeal's own connections, and the database of an end that names none. */
  readonly login: ServerLogin;
  /** The open connection with this name, or else a new one after `logIn`. */
  line(name: string, logIn?: (line: OwnLine) => Promise<unknown>): Promise<OwnLine>;
}

/** A write that the server has committed. `text` has the values that its client sent. */
export interface Commit {
  readonly origin: EventOrigin;
  readonly text: string;
}

export interface ServerClient {
  readonly peer: string;
  /** Responds in place of the server. */
  respond(bytes: Uint8Array): void;
  /** The current request is a commit, which a fault can delay. */
  beforeCommit(): void;
  /** The current response waits until the server has been read. */
  committed(commit: Commit): void;
  /** Calls `act` when the current response leaves for the client, if it does. */
  onSent(act: () => void): void;
}

/** One connection of a service. Both methods return the bytes to pass on. */
export interface WireSession {
  request(bytes: NodeBuffer): Uint8Array[];
  response(bytes: NodeBuffer): Uint8Array[];
  /** A request that may write has no response yet. */
  readonly isBusy: boolean;
}

export interface ServerReader {
  /** After each start. It rejects while the server is not ready. */
  probe(): Promise<unknown>;
  /** Runs the init scripts, once. */
  initialize(): Promise<void>;
  session(client: ServerClient): WireSession;
  /** Reads what flows and invariants need. `commits` are those since the last read. */
  read(commits: readonly Commit[], isRecovery: boolean): Promise<void>;
  /** Called after the last read. */
  conclude(): void;
}

/** Of concurrent commits, the one that has sent most of the row's values. */
export function writerOf(row: string, commits: readonly Commit[]): EventOrigin | undefined {
  const wordsOf = (text: string): string[] => text.match(/[\w-]+/g) ?? [];
  const scores = commits.map(({ text }) => {
    const sent = new Set(commits.length > 1 ? wordsOf(text) : []);
    return wordsOf(row).filter((word) => sent.has(word)).length;
  });
  return commits[scores.indexOf(Math.max(...scores))]?.origin;
}
