/**
 * Runs init scripts. Each gets a fresh session and one transaction, as in a migration tool. A
 * statement that cannot be part of that transaction runs alone, as in psql. Roles and databases
 * that a script expects to exist are created.
 */
import type { InitScript } from '../init-scripts.ts';
import type { ScriptStatement } from '../sql-script.ts';
import { literal, SqlError } from '../wire.ts';
import { ensureDatabase, ensureRole, logIn, replaceCurrentDatabase } from './catalog.ts';
import { type Engine, EngineDown } from './engine.ts';

const begin = /^(begin|start\s+transaction)\b/i;
const transactionControl = /^(commit|end|rollback|abort|savepoint|release|set\s+transaction)\b/i;
const createDatabase =
  /^(create\s+database\s+(?:"[^"]+"|\S+))(?:.*?(\sowner[\s=]+(?:"[^"]+"|\S+)))?/is;
/** Not in a transaction, an uncommitted enum value, pending triggers, COMMIT in a procedure. */
const needsCommit = ['25001', '55P04', '55006', '2D000'];
const copyFile = '/tmp/copy';

export class ScriptRunner {
  readonly #engine: Engine;
  #database = 'postgres';
  /** The script has opened the current transaction itself. */
  #hasBegun = false;

  constructor(engine: Engine) {
    this.#engine = engine;
    replaceCurrentDatabase(engine, () => this.#database);
  }

  /** Throws an SqlError that names the script and the line. */
  run({ name, statements }: InitScript): void {
    for (const [at, statement] of statements.entries()) {
      const { database, line } = statement;
      try {
        if (database !== statements[at - 1]?.database) this.#connect(database ?? 'postgres');
        this.#statement(statement);
        if (database !== statements[at + 1]?.database) this.#disconnect();
      } catch (error) {
        if (!(error instanceof SqlError || error instanceof EngineDown)) throw error;
        throw new SqlError('42000', `${name}: ${error.message} (line ${line})`);
      }
    }
  }

  get #isInBlock(): boolean {
    return this.#engine.c.IsTransactionBlock!() !== 0;
  }

  #connect(database: string): void {
    this.#database = database;
    for (const setting of logIn(this.#engine, 'postgres', database))
      this.#engine.query(`select set_config(${setting.map(literal).join()}, false)`);
  }

  #disconnect(): void {
    if (this.#hasBegun) throw new SqlError('25001', 'it leaves a transaction open: add COMMIT');
    this.#engine.query('commit; set session authorization postgres; reset role; reset all');
    this.#engine.query('discard temp; deallocate all');
  }

  #statement({ sql, copyData, returnsSql }: ScriptStatement): void {
    if (copyData !== null) this.#engine.module.FS.writeFile(copyFile, copyData);
    const rows = this.#query(
      copyData === null ? sql : sql.replace(/\bfrom\s+stdin\b/i, `from '${copyFile}'`),
    );
    if (returnsSql) for (const value of rows.flat()) this.#query(value ?? '');
  }

  #query(sql: string): (string | null)[][] {
    const engine = this.#engine;
    // Scripts drop a database to start from an empty one, which this is.
    if (/^drop\s+database\b/i.test(sql)) return [];
    if (begin.test(sql)) {
      if (!this.#hasBegun) engine.query('commit');
      this.#hasBegun = true;
      return engine.query(sql);
    }
    if (!this.#isInBlock) engine.query('begin');
    // The locale of a dump may not exist here, so a new database keeps only its owner.
    if (!transactionControl.test(sql))
      return this.#attempt(createDatabase.exec(sql)?.slice(1).join('') ?? sql);
    engine.query(sql);
    this.#hasBegun &&= this.#isInBlock;
    return [];
  }

  /** Runs `sql` again after each error that has a remedy. */
  #attempt(sql: string, earlier: readonly string[] = []): (string | null)[][] {
    const engine = this.#engine;
    const isInBlock = this.#isInBlock;
    try {
      if (isInBlock) engine.query('savepoint ordeal');
      const rows = engine.query(sql);
      if (isInBlock) engine.query('release ordeal');
      return rows;
    } catch (error) {
      if (!(error instanceof SqlError) || earlier.includes(error.message)) throw error;
      if (isInBlock) engine.query('rollback to ordeal; release ordeal');
      if (/^(database ".*"|role "postgres") already exists$/.test(error.message)) return [];
      const [, kind, name] = /^(role|database) "(.*)" does not exist$/.exec(error.message) ?? [];
      if (kind === 'role') ensureRole(engine, name!);
      else if (kind === 'database') {
        engine.query('commit');
        ensureDatabase(engine, name!);
        engine.query('begin');
      } else if (needsCommit.includes(error.code) && !this.#hasBegun) engine.query('commit');
      else throw error;
      return this.#attempt(sql, [...earlier, error.message]);
    }
  }
}
