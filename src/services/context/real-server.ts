/** What a dependency needs from the code that runs its real server, outside the simulation. */

import type { Responses } from './recording.ts';

/** `{{dir}}` in a word is the server's scratch directory. It listens only on `{{dir}}/socket`. */
export interface ServerLaunch {
  /** Runs to its end first. */
  readonly prepare?: readonly string[];
  readonly words: readonly string[];
}

export interface ServerProgram {
  /** The command that installs it on GitHub's Ubuntu runner. */
  readonly inWorkflow?: string;
  /** The path that the scenario gives. */
  readonly path: string | undefined;
  /** The environment variables that can give its path. */
  readonly variables: readonly string[];
  /** Its names on the PATH, the preferred one first. */
  readonly names: readonly string[];
  /** Folders, in a home or project directory, with downloads named `<name>-…`. */
  readonly downloads?: readonly string[];
  /** How to install it. */
  readonly remedy: string;
  /** `version` is what `--version` printed. */
  launch(path: string, version: string): ServerLaunch;
}

/** Every method blocks, and throws a ServerError if the server fails. */
export interface RealServer {
  readonly directory: string;
  /** The number of trials that have had it, this one included. */
  readonly uses: number;
  connect(): number;
  /** Sends `bytes`, and returns what has arrived as soon as anything has, or after `waitMs`. */
  exchange(socket: number, bytes: Uint8Array | null, waitMs: number): Uint8Array;
  close(socket: number): void;
  /** Keeps it from later trials, because this one has changed what a reset does not undo. */
  discard?(): void;
  /** Closes its sockets, and leaves it to the next trial unless it has failed. */
  release(): void;
}

export interface ServerRunner {
  /** Call it outside any event, before `acquire`. */
  prepare(): void;
  /** Starts the server if none is free. Throws InvalidInputError if its program is missing. */
  acquire(program: ServerProgram): RealServer;
  /** By machine, responses of an earlier run. They are used while the requests are the same. */
  readonly recorded?: Readonly<Record<string, Responses>> | undefined;
  /** The server runs although its responses are recorded, and a difference is reported. */
  readonly compares?: boolean;
}

/** The trial cannot go on with this server. It is inconclusive. */
export class ServerError extends Error {}
