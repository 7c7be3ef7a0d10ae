/** Gives each session its own settings, by switching the backend's between transactions. */
import type { Engine } from '../engine/engine.ts';
import { literal, type Message, messageOf } from '../wire.ts';
import type { Session, Settings } from './session.ts';

/** What a client is told when it connects. */
const reported = [
  ...['server_version', 'server_encoding', 'client_encoding', 'application_name', 'DateStyle'],
  ...['IntervalStyle', 'TimeZone', 'integer_datetimes', 'standard_conforming_strings'],
  ...['session_authorization', 'default_transaction_read_only', 'in_hot_standby'],
];

const reset = 'set session authorization postgres; reset role; reset all';
/** They are set last, because they can take away the right to set the others. */
const identity = ['session_authorization', 'role'];

export class SessionSettings {
  readonly #engine: Engine;
  readonly #initial: Settings;
  /** Null if unknown. */
  #applied: string | null = '';
  /** Names that the current transaction may have changed. */
  readonly #touched = new Set<string>();
  readonly #wereReset = new Set<string>();

  constructor(engine: Engine) {
    this.#engine = engine;
    this.#initial = new Map(reported.map((name) => [name, engine.setting(name)!]));
  }

  greeting({ settings }: Session): Message[] {
    return [...this.#initial].map(([name, value]) =>
      messageOf('S', name, settings.get(name.toLowerCase()) ?? value),
    );
  }

  /** Call it outside a transaction. Throws SqlError for an invalid setting. */
  apply(settings: Settings): void {
    const sql = [...settings]
      .sort(([a], [b]) => identity.indexOf(a) - identity.indexOf(b))
      .map(
        ([name, value]) =>
          `select pg_catalog.set_config(${literal(name)}, ${literal(value)}, false)`,
      )
      .join(';');
    if (sql === this.#applied) return;
    this.#applied = null;
    this.#engine.query(`${reset};${sql}`);
    this.#applied = sql;
  }

  touch(name: string, isReset = false): void {
    const key = name.toLowerCase();
    // These last for one transaction, or act at once.
    if (/^(transaction_(isolation|read_only|deferrable)|seed)$/.test(key)) return;
    this.#touched.add(key);
    if (isReset) this.#wereReset.add(key);
    else this.#wereReset.delete(key);
  }

  /** Call it when the session's transaction has ended, so that a rollback has had its effect. */
  save(session: Session): void {
    if (this.#touched.size === 0) return;
    const settings = new Map(session.settings);
    for (const name of this.#touched) {
      const atStartUp = this.#wereReset.has(name) ? session.defaults!.get(name) : undefined;
      const value = atStartUp ?? this.#engine.setting(name);
      if (value !== null) settings.set(name, value);
    }
    session.settings = settings;
    this.#applied = null;
    this.#touched.clear();
    this.#wereReset.clear();
  }
}
