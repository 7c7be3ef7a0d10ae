/**
 * Runs the requests of many sessions on the one backend, and keeps their state apart. It is
 * synchronous and knows no time: the server decides whose turn it is.
 */
import { logIn, replaceCurrentDatabase } from '../engine/catalog.ts';
import type { Engine } from '../engine/engine.ts';
import type { Utility } from '../engine/hooks.ts';
import { interceptUtilities, type Replacement, replaceFunctions } from '../engine/hooks.ts';
import { errorOf, type Message, messageOf, SqlError, typeOf } from '../wire.ts';
import { AdvisoryLocks, mustWait } from './advisory-locks.ts';
import type { Session } from './session.ts';
import { SessionSettings } from './settings.ts';
import { StatementLog, type Step } from './statement-log.ts';
import { Statements } from './statements.ts';
import { whyUnsupported } from './unsupported.ts';

export interface Executed {
  readonly responses: readonly Message[];
  readonly steps: readonly Step[];
  /** The time that the request spent in `pg_sleep`. */
  readonly sleptMs: number;
  /** It needs an advisory lock of another session. It had no effect, unless `steps` has a commit. */
  readonly needsLock: boolean;
}

const characteristics = ['isolation', 'read_only', 'deferrable'];
/** Of `VariableSetKind`: to the default, reset, and reset all. */
const resetKinds = ['1', '4', '5'];

export class Backend {
  readonly engine: Engine;
  readonly settings: SessionSettings;
  readonly locks = new AdvisoryLocks();
  /** The session whose transaction, explicit or not, is open. */
  owner: Session | null = null;
  readonly #statements: Statements;
  readonly #onUnsupported: (problem: string) => void;
  readonly #log = new StatementLog();
  /** The backend listens to every channel that any session has listened to. */
  readonly #channels = new Set<string>();
  #atCommit: (() => void)[] = [];
  #wasDiscarded = false;
  #sleptMs = 0;
  /** The name that the last session connected with. */
  #database: string | null = null;
  /** The last session whose transaction wrote. */
  #lastWriter: Session | null = null;

  constructor(engine: Engine, database: string, onUnsupported: (problem: string) => void) {
    this.engine = engine;
    this.settings = new SessionSettings(engine);
    this.#statements = new Statements(engine);
    this.#onUnsupported = onUnsupported;
    const ofSessions = Object.entries(this.#functions()).map(([name, replacement]) => {
      const chosen: Replacement = (call) => (this.owner ? replacement(call) : call.original());
      return [name, chosen];
    });
    replaceFunctions(engine, Object.fromEntries(ofSessions));
    replaceCurrentDatabase(engine, () => this.#database ?? database);
    interceptUtilities(engine, (statement, run) =>
      this.owner === null ? run() : this.#utility(this.owner, statement, run),
    );
    engine.onTransactionEnd = (isCommitted, wrote) => {
      for (const act of this.#atCommit.splice(0)) if (isCommitted) act();
      if (!wrote || this.owner === null) return;
      this.#lastWriter = this.owner;
      this.#log.ended(isCommitted);
    };
  }

  get isInBlock(): boolean {
    return this.engine.c.IsTransactionBlock!() !== 0;
  }

  /** No other session may own the backend. Throws SqlError for invalid start-up settings. */
  execute(session: Session, messages: readonly Message[]): Executed {
    if (this.owner === null) {
      if (!session.isLoggedIn) this.#logIn(session);
      this.#enter(session.database);
      this.settings.apply(session.settings);
      // Any query of ours drops the unnamed statement.
      this.#statements.loaded.delete('');
    }
    this.owner = session;
    this.#sleptMs = 0;
    const known = new Set(session.statements.keys());
    const restoreLocks = this.locks.savepoint();
    const responses = messages.flatMap((message) => {
      const own = this.#statements.execute(session, message);
      this.#log.executed(session, message, own);
      return own;
    });
    const needsLock = errorOf(responses)?.code === mustWait;
    if (needsLock) {
      restoreLocks();
      for (const name of session.statements.keys())
        if (!known.has(name)) session.statements.delete(name);
    }
    const last = responses.at(-1);
    if (last !== undefined && typeOf(last) === 'Z' && !this.isInBlock) this.#release(session);
    return { responses, steps: this.#log.take(), sleptMs: this.#sleptMs, needsLock };
  }

  /** Rolls back the open transaction. */
  abort(): Step[] {
    const { engine, owner } = this;
    if (owner === null) return [];
    // A Sync alone would commit an implicit transaction, so an error comes first.
    engine.execute(messageOf('E', 'the connection has ended', 0));
    engine.execute(messageOf('S'));
    if (this.isInBlock) engine.query('rollback');
    this.#release(owner);
    return this.#log.take();
  }

  /** Runs a query of a check, between transactions and with default settings. Throws SqlError. */
  inspect(sql: string): string | null {
    this.settings.apply(new Map());
    return this.engine.query(`set transaction read only; ${sql}`)[0]![0]!;
  }

  #enter(database: string): void {
    if (database === this.#database) return;
    this.#database = database;
    this.engine.query('select current_database()');
  }

  #logIn(session: Session): void {
    const { settings, database } = session;
    this.settings.apply(new Map());
    const user = settings.get('session_authorization') ?? 'postgres';
    session.defaults = new Map([...logIn(this.engine, user, database), ...settings]);
    session.settings = session.defaults;
    session.isLoggedIn = true;
  }

  #release(session: Session): void {
    this.owner = null;
    this.settings.save(session);
    if (!this.#wasDiscarded) return;
    this.#wasDiscarded = false;
    for (const name of this.#channels) this.engine.query(`listen "${name.replaceAll('"', '""')}"`);
  }

  #unsupported(problem: string): never {
    this.#onUnsupported(problem);
    throw new SqlError('0A000', `ORDEAL_UNSUPPORTED: ${problem}`);
  }

  #functions(): Record<string, Replacement> {
    const lastValue: Replacement = (call) =>
      this.isInBlock || this.#lastWriter === this.owner
        ? call.original()
        : this.#unsupported('currval() after a write of another connection: use RETURNING');
    const signal: Replacement = () =>
      this.#unsupported('signals to a backend: inject a lost-response fault');
    return {
      ...this.locks.functions(() => this.owner!),
      ...{ currval_oid: lastValue, lastval: lastValue },
      ...{ pg_cancel_backend: signal, pg_terminate_backend: signal },
      pg_backend_pid: () => BigInt(this.owner!.id),
      set_config_by_name: (call) => {
        const result = call.original();
        if (call.arguments[2] === 0n) this.settings.touch(call.text(0));
        return result;
      },
      pg_sleep: (call) => {
        const limitMs = Number(this.engine.setting('statement_timeout')) || 86_400_000;
        this.#sleptMs = Math.min(limitMs, this.#sleptMs + Math.max(0, call.float(0) * 1000 || 0));
        if (this.#sleptMs < limitMs) return 0n;
        throw new SqlError('57014', 'canceling statement due to statement timeout');
      },
    };
  }

  #utility(session: Session, statement: Utility, run: () => void): void {
    const { type, field } = statement;
    const problem = whyUnsupported(statement);
    if (problem !== null) this.#unsupported(problem);
    const { channels, statements } = session;
    if (type === 'UNLISTENSTMT') {
      const name = field('conditionname');
      this.#atCommit.push(() => (name === null ? channels.clear() : channels.delete(name)));
    } else if (type === 'DEALLOCATESTMT') {
      const name = field('name');
      if (name === null) statements.clear();
      else if (!statements.delete(name))
        throw new SqlError('26000', `prepared statement "${name}" does not exist`);
    } else run();
    if (type === 'LISTENSTMT') {
      for (const all of [channels, this.#channels])
        this.#atCommit.push(() => all.add(field('conditionname')!));
    } else if (type === 'VARIABLESETSTMT' && field('is_local') !== 'true') {
      this.#set(session, field('name'), resetKinds.includes(field('kind')!));
    } else if (type === 'DISCARDSTMT' && field('target') === '0') {
      for (const all of [channels, statements, this.#statements.loaded]) all.clear();
      this.#set(session, null, true);
      this.locks.releaseAll(session);
      this.#wasDiscarded = true;
    }
  }

  #set(session: Session, name: string | null, isReset: boolean): void {
    if (name === 'SESSION CHARACTERISTICS')
      for (const one of characteristics) this.settings.touch(`default_transaction_${one}`);
    else
      for (const one of name === null ? session.settings.keys() : [name])
        this.settings.touch(one, isReset);
  }
}
