/**
 * Runs init scripts. Each gets a fresh session and one transaction, as in a migration tool. A
 * statement that cannot be part of that transaction runs alone, as in psql. Roles and databases
 * that a script expects to exist are created.
 */
import type { InitScript } from '../init-scripts.ts';
import { EngineLimit } from '../pglite/errors.ts';
import type { ScriptStatement } from '../sql-script.ts';
import { type Message, messageOf, SqlError } from '../wire.ts';
import { ensureDatabase, ensureRole } from './catalog.ts';
import type { OwnConnection } from './connection.ts';

const begin = /^(begin|start\s+transaction)\b/i;
const transactionControl = /^(commit|end|rollback|abort|savepoint|release|set\s+transaction)\b/i;
const createDatabase = /^create\s+database\s+("[^"]+"|\S+)(?:.*?\sowner[\s=]+("[^"]+"|\S+))?/is;
/** Not in a transaction, an uncommitted enum value, pending triggers, COMMIT in a procedure. */
const needsCommit = ['25001', '55P04', '55006', '2D000'];

export class ScriptRunner {
  readonly #connect: (database: string | null) => OwnConnection;
  #session!: OwnConnection;
  /** The input of the current statement, if it is a COPY. */
  #copyData: Message[] = [];
  /** The script has opened the current transaction itself. */
  #hasBegun = false;

  /** `connect` gets null for the default database. */
  constructor(connect: (database: string | null) => OwnConnection) {
    this.#connect = connect;
  }

  /** Throws an SqlError that names the script and the line. */
  run({ name, statements }: InitScript): void {
    for (const [at, statement] of statements.entries()) {
      const { database, line } = statement;
      try {
        if (database !== statements[at - 1]?.database) this.#session = this.#connect(database);
        this.#statement(statement);
        if (database !== statements[at + 1]?.database) this.#disconnect();
      } catch (error) {
        if (!(error instanceof SqlError || error instanceof EngineLimit)) throw error;
        throw new SqlError('42000', `${name}: ${error.message} (line ${line})`);
      }
    }
  }

  get #isInBlock(): boolean {
    return this.#session.isInTransaction;
  }

  #disconnect(): void {
    if (this.#hasBegun) throw new SqlError('25001', 'it leaves a transaction open: add COMMIT');
    this.#session.query('commit');
    this.#session.close();
  }

  #statement({ sql, copyData, returnsSql }: ScriptStatement): void {
    this.#copyData =
      copyData === null ? [] : [messageOf('d', new TextEncoder().encode(copyData)), messageOf('c')];
    const rows = this.#query(sql);
    if (returnsSql) for (const value of rows.flat()) this.#query(value ?? '');
  }

  #query(sql: string): (string | null)[][] {
    const session = this.#session;
    // Scripts drop a database to start from an empty one, which this is.
    if (/^drop\s+database\b/i.test(sql)) return [];
    if (begin.test(sql)) {
      if (!this.#hasBegun) session.query('commit');
      this.#hasBegun = true;
      return session.query(sql);
    }
    if (!this.#isInBlock) session.query('begin');
    // The locale of a dump may not exist here, so a new database keeps only its owner.
    const [, name, owner = 'current_user'] = createDatabase.exec(sql) ?? [];
    if (name !== undefined) {
      this.#attempt(`create database ${name}`);
      return this.#attempt(
        `alter database ${name} owner to ${owner.replace(/^default$/i, 'current_user').replace(/^'|'$/g, '"')}`,
      );
    }
    if (!transactionControl.test(sql)) return this.#attempt(sql);
    session.query(sql);
    this.#hasBegun &&= this.#isInBlock;
    return [];
  }

  /** Runs `sql` again after each error that has a remedy. */
  #attempt(sql: string, earlier: readonly string[] = []): (string | null)[][] {
    const session = this.#session;
    const isInBlock = this.#isInBlock;
    try {
      if (isInBlock) session.query('savepoint ordeal');
      const rows = session.query(sql, ...this.#copyData);
      if (isInBlock) session.query('release ordeal');
      return rows;
    } catch (error) {
      if (!(error instanceof SqlError) || earlier.includes(error.message)) throw error;
      if (this.#isInBlock) session.query('rollback to ordeal; release ordeal');
      if (/^(database ".*"|role "postgres") already exists$/.test(error.message)) return [];
      const [, kind, name] = /^(role|database) "(.*)" does not exist$/.exec(error.message) ?? [];
      if (kind === 'role') ensureRole(session, name!);
      else if (kind === 'database') {
        session.query('commit');
        ensureDatabase(session, name!);
        session.query('begin');
      } else if (needsCommit.includes(error.code) && !this.#hasBegun) session.query('commit');
      else throw error;
      return this.#attempt(sql, [...earlier, error.message]);
    }
  }
}
