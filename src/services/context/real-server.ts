/**
 * The interfaces through which a simulated dependency, such as a database, starts and talks to its
 * real server program, which runs outside the simulation.
 */

import type { Responses } from './recording.ts';

/**
 * The command lines that start a server. In their arguments, `{{dir}}` is replaced by a scratch
 * directory. The server must listen only on the Unix socket `{{dir}}/socket`.
 */
export interface ServerLaunch {
  /** A command that runs to its end before the server starts. */
  readonly prepare?: readonly string[];
  readonly words: readonly string[];
}

export interface ServerProgram {
  /** The shell command that installs the server program on GitHub's Ubuntu runner. */
  readonly inWorkflow?: string;
  /** The path of the server's executable, if the scenario sets one. */
  readonly path: string | undefined;
  /** The environment variables that can hold the executable's path, if `path` is not set. */
  readonly variables: readonly string[];
  /** The names of the executable to search for on the PATH, the preferred one first. */
  readonly names: readonly string[];
  /**
   * Cache folders to search for a downloaded binary named `<one of names>-…`. They are relative to
   * HOME, the working directory or a folder above it.
   */
  readonly downloads?: readonly string[];
  /** How to install the server program. It is shown if the program is not found. */
  readonly remedy: string;
  /** Returns the commands that start the executable at `path`, given its `--version` output. */
  launch(path: string, version: string): ServerLaunch;
}

/** A running server process. Its methods block, and throw a ServerError if the server fails. */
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
  /**
   * Starts the worker thread that runs servers. Call it before `acquire`, and outside any
   * simulation event.
   */
  prepare(): void;
  /**
   * Returns an idle server of this program, or starts a new one. Throws InvalidInputError if the
   * program is not installed.
   */
  acquire(program: ServerProgram): RealServer;
  /**
   * The servers' responses in an earlier run, keyed by machine name. They are replayed in place of
   * a real server for as long as the requests match that run's.
   */
  readonly recorded?: Readonly<Record<string, Responses>> | undefined;
  /**
   * If true, the real server runs even if `recorded` is set, and a response that differs from the
   * recorded one is reported.
   */
  readonly compares?: boolean;
}

/** The server is unusable, so the trial ends as inconclusive. */
export class ServerError extends Error {}
