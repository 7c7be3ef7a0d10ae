/** What a dependency needs from the code that runs its real server, outside the simulation. */

import type { Responses } from './recording.ts';

/** In arguments, `{{dir}}` is a scratch directory. The server listens only on `{{dir}}/socket`. */
export interface ServerLaunch {
  /** A command that runs to its end before the server starts. */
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
  /** The number of trials that have used this server, including the current trial. */
  readonly uses: number;
  connect(): number;
  /** Sends `bytes`, and returns what has arrived as soon as anything has, or after `waitMs`. */
  exchange(socket: number, bytes: Uint8Array | null, waitMs: number): Uint8Array;
  close(socket: number): void;
  /** Prevents reuse by later trials. Call it after a change that a reset cannot undo. */
  discard?(): void;
  /** Closes the sockets to the server. The next trial reuses the server unless it has failed. */
  release(): void;
}

export interface ServerRunner {
  /** Call it before `acquire`, and outside any simulation event. */
  prepare(): void;
  /** Starts the server if none is free. Throws InvalidInputError if its program is missing. */
  acquire(program: ServerProgram): RealServer;
  /** An earlier run's responses, by machine. They are replayed as long as the requests match. */
  readonly recorded?: Readonly<Record<string, Responses>> | undefined;
  /** If true, the server runs despite `recorded`, and a differing response is reported. */
  readonly compares?: boolean;
}

/** The server is unusable, so the trial ends as inconclusive. */
export class ServerError extends Error {}
