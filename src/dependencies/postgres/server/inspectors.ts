/** The connections through which Ordeal reads one running server. Each opens at its first use. */
import { getOrCreate } from '../../../base/collections.ts';
import { logIn, storedIn } from '../engine/catalog.ts';
import { type Login, OwnConnection, plainSettings } from '../engine/connection.ts';
import type { Engine } from '../pglite/postmaster.ts';
import { SqlError } from '../wire.ts';

export class Inspectors {
  readonly #engine: Engine;
  readonly #listed: readonly string[];
  readonly #admin: OwnConnection;
  readonly #readers = new Map<string, OwnConnection>();
  readonly #logins = new Map<string, Login>();

  constructor(engine: Engine, listed: readonly string[]) {
    this.#engine = engine;
    this.#listed = listed;
    this.#admin = new OwnConnection(engine, { parameters: plainSettings, alias: 0 });
  }

  /** A read-only connection that sees committed rows, and waits for no table lock. */
  reader(name: string): OwnConnection {
    const database = storedIn(this.#listed, name);
    return getOrCreate(this.#readers, database, () => {
      const parameters = { ...plainSettings, database, default_transaction_read_only: 'on' };
      return new OwnConnection(this.#engine, { parameters, alias: 0, skipsLocks: true });
    });
  }

  /** Throws SqlError. */
  logIn(user: string, name: string): Login {
    return getOrCreate(this.#logins, `${user}\0${name}`, () =>
      logIn(this.#admin, user, name, storedIn(this.#listed, name)),
    );
  }

  /** Roles, databases or their settings may have changed. */
  forgetLogins(): void {
    this.#logins.clear();
  }

  /** Empty if the server has no connection left for the query. */
  blockersOf(pid: number): number[] {
    try {
      return this.reader('').query(`select unnest(pg_blocking_pids(${pid}))`).map(Number);
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      return [];
    }
  }
}
