/** What a database supplies so that the load can insert rows into it, as any other client does. */

import type { ServerLogin } from '../servers/login.ts';
import type { OwnLine } from '../servers/reader.ts';

/** The values of a row by column, or a document. */
export type Row = Readonly<Record<string, unknown>>;

/**
 * Commits one row in a transaction of its own. It resolves with the server's error if the row is
 * certainly not stored, and otherwise with null. It rejects if the outcome is unknown.
 */
export type Insert = (line: OwnLine, login: ServerLogin) => Promise<string | null>;

export interface RowClient {
  /** It waits for a response, so that no row is sent on a connection that was refused. */
  logIn(line: OwnLine, login: ServerLogin): Promise<void>;
  /** Encodes the row at once, and throws if it cannot. */
  insertOf(table: string, row: Row, at: RowPlace): Insert;
}

export interface RowPlace {
  /** Unique in the trial. */
  readonly serial: number;
  readonly nowMs: number;
}

/** A column that is undefined gets its default. */
export const columnsOf = (row: Row): [name: string, value: unknown][] =>
  Object.entries(row).filter(([, value]) => value !== undefined);

/** An object or an array becomes JSON. */
export const textOf = (value: unknown): string =>
  typeof value === 'object' ? JSON.stringify(value) : String(value);
