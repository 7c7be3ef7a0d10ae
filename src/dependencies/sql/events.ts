/** SQL in the observed history and in stories. */

import type { Micros } from '../../base/ids.ts';
import type { EventOrigin } from '../../services/observed/effects.ts';

export interface LockWait {
  readonly fromUs: Micros;
  /** The transactions that held the lock, or were ahead in its queue. */
  readonly blockers: readonly number[];
}

/** A statement on a SQL database, or the end of a transaction that wrote. */
export interface SqlEvent extends EventOrigin {
  readonly is: 'sql';
  readonly step: 'statement' | 'commit' | 'rollback';
  readonly database: string;
  /** The name that the client connected with. `database` is the machine. */
  readonly databaseName?: string;
  /** What `pg_backend_pid()` returns on its connection. */
  readonly connection: number;
  /** At most 2,000 characters, as is each parameter. */
  readonly text: string;
  readonly parameters: readonly (string | null)[];
  /** The command tag of a statement that succeeded, such as `INSERT 0 1`. */
  readonly result: string | null;
  /** The SQLSTATE and the message of one that failed. */
  readonly error: string | null;
  /** Unique on its machine. The transactions of one multi-statement query share a number. */
  readonly transaction?: number;
  /** When a statement began. `atUs` is when it ended. */
  readonly startedUs?: Micros;
  /** On MySQL, it saw the commits until then. The server says when a snapshot begins. */
  readonly snapshotUs?: Micros;
  /** Its last wait for a lock. */
  readonly wait?: LockWait;
  /** With tabs between the values. Missing after the first 32 MB of a trial's traffic. */
  readonly rows?: readonly string[];
  /** A fault caused its error. */
  readonly isInjected?: boolean;
  /** For a commit on PostgreSQL, its transaction id. */
  readonly xid?: number;
  /** A commit that the database no longer had after a restart. */
  isLost?: boolean;
  /** Whether the database sent a response. */
  isAcknowledged: boolean;
}

export type SqlFacts =
  | {
      readonly did: 'sql';
      readonly text: string;
      readonly parameters: readonly (string | null)[];
      readonly database?: string;
      /** The command tag or the error; null if the database sent no response. */
      readonly reply?: string | null;
      /** It wrote in a transaction that did not commit. */
      readonly isUndone?: boolean;
      readonly transaction?: number | undefined;
      /** The start of the rows that it returned. */
      readonly rows?: string;
      /** The step is the start of a wait for these transactions. */
      readonly waitsFor?: readonly number[];
    }
  | {
      readonly did: 'sql-commit';
      readonly database: string;
      readonly record: string | null;
      readonly transaction?: number | undefined;
      readonly isAcknowledged: boolean;
    }
  | { readonly did: 'row-lost'; readonly record: string };

/** A command on a database without SQL. */
export interface StoreCommand extends EventOrigin {
  readonly is: 'command';
  readonly server: string;
  readonly text: string;
  /** Null until the database has sent a response. */
  reply: string | null;
}
