/** Empties the real server, and runs init scripts on it. */
import type { RealServer } from '../../services/context/real-server.ts';
import { MysqlConnection, ownLogin } from './connection.ts';
import { parserFor } from './response.ts';
import { isSystemDatabase, mayOutliveTrial } from './text.ts';
import { command, query, quoted } from './wire.ts';

/** A service cannot read files, change global settings or start replication. */
const privileges =
  'select, insert, update, delete, create, drop, index, alter, references, trigger, execute, create view, show view, ' +
  'create routine, alter routine, create temporary tables, lock tables, show databases';
const name = /(`[^`]*`|'[^']*'|"[^"]*"|[\w.%-]+)/.source;
const definer = new RegExp(String.raw`\bdefiner\s*=\s*(${name}@${name})`, 'gi');
/** A definer never connects, so this limit only tells it from the server's own users. */
const definerMark = 1;

export class SetUp {
  readonly #server: RealServer;
  readonly #admin: MysqlConnection;

  constructor(server: RealServer, admin: MysqlConnection) {
    this.#server = server;
    this.#admin = admin;
  }

  /** Returns the server's version. */
  reset(): string {
    const admin = this.#admin;
    for (const [id, user] of admin.run('show processlist'))
      if (user === 'service') admin.attempt(`kill ${id}`);
    for (const [name] of admin.run('show databases'))
      if (!isSystemDatabase(name!))
        admin.run(`set foreign_key_checks = 0; drop database ${quoted(name!)}`);
    const definers = `select concat(quote(user), '@', quote(host)) from mysql.user where max_connections = ${definerMark}`;
    for (const [user] of admin.run(definers)) admin.run(`drop user ${user}`);
    const more = admin.version.includes('MariaDB') ? '' : ', session_variables_admin';
    if (this.#server.uses === 1)
      admin.run(
        `create user service@localhost; grant ${privileges}${more} on *.* to service@localhost`,
      );
    return admin.version;
  }

  create(database: string): void {
    if (/^(mysql|sys|performance_schema)$/.test(database)) this.#server.discard?.();
    this.#admin.attempt(`create database if not exists ${quoted(database)}`);
  }

  /** Runs statements in one session, and returns the error of each. A character is one byte. */
  run(
    steps: readonly (readonly [database: string, sql: string])[],
    seconds: number,
  ): (string | null)[] {
    const connection = new MysqlConnection(this.#server, 'root', ownLogin());
    connection.run(`set timestamp = ${seconds}, rand_seed1 = 1, rand_seed2 = 1`);
    const errors = steps.map(([database, sql], at) => {
      const [before, last = ''] = steps[at - 1] ?? [];
      if (database !== before || /^(\/\*!\d+ )?drop\s+(database|schema)/i.test(last)) {
        this.create(database);
        connection.attempt(`use ${quoted(database)}`);
      }
      if (mayOutliveTrial(sql)) this.#server.discard?.();
      for (const [, user] of sql.matchAll(definer))
        this.#admin.attempt(
          `create user ${user} with max_connections_per_hour ${definerMark} account lock; grant ${privileges} on *.* to ${user}`,
        );
      connection.send(query(Buffer.from(sql, 'latin1')));
      return connection.read(parserFor(command.query)).error?.text ?? null;
    });
    connection.run('commit; unlock tables');
    connection.close();
    return errors;
  }
}
