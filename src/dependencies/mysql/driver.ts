/** Runs the requests of services on the real server. Its results are the same in each run. */
import { getOrCreate } from '../../base/collections.ts';
import type { RealServer } from '../../services/lock-step/real-server.ts';
import { settle } from '../../services/lock-step/socket.ts';
import { MysqlConnection, ownLogin } from './connection.ts';
import { waitingThreads } from './locks.ts';
import { hasResponse } from './protocol.ts';
import { parserFor, type Response } from './response.ts';
import { binaryRow, jsonOf, textRow } from './values.ts';
import { command, type Login, packet, query, quoted } from './wire.ts';

export interface Completion extends Pick<Response, 'error' | 'isInTransaction' | 'affected'> {
  readonly id: number;
  /** Each character is one byte. */
  readonly response: string;
  /** By column name. */
  readonly rows: Record<string, string | null>[];
}

/** Rows as JSON. */
export type RowChanges =
  | { readonly error: string }
  | { readonly removed: string[]; readonly added: string[] };

interface Session {
  readonly id: number;
  readonly connection: MysqlConnection;
  /** The server's ids. A client knows a statement by its place here, from 1. */
  readonly statements: number[];
  /** The command of each response that has not been read. Only the last is the client's. */
  readonly awaited: number[];
}

/** A service cannot read files, change global settings or start replication. */
const privileges =
  'select, insert, update, delete, create, drop, index, alter, references, trigger, execute, create view, show view, ' +
  'create routine, alter routine, create temporary tables, lock tables, show databases';
const systemDatabases = /^(mysql|sys|(information|performance)_schema)$/;

export class MysqlDriver {
  readonly #server: RealServer;
  readonly #admin: MysqlConnection;
  readonly #sessions = new Map<number, Session>();
  readonly #readers = new Map<string, MysqlConnection>();
  /** By watch and database, the rows of the previous read. Each character is one byte. */
  readonly #results = new Map<string, string[]>();

  constructor(server: RealServer) {
    this.#server = server;
    this.#admin = new MysqlConnection(server, 'root', ownLogin());
  }

  /** Returns the server's version. */
  reset(): string {
    const admin = this.#admin;
    for (const [id, user] of admin.run('show processlist'))
      if (user === 'service') admin.attempt(`kill ${id}`);
    for (const [name] of admin.run('show databases'))
      if (!systemDatabases.test(name!))
        admin.run(`set foreign_key_checks = 0; drop database ${quoted(name!)}`);
    const more = admin.version.includes('MariaDB') ? '' : ', session_variables_admin';
    if (this.#server.uses === 1)
      admin.run(
        `create user service@localhost; grant ${privileges}${more} on *.* to service@localhost`,
      );
    return admin.version;
  }

  /** Creates a database, and runs the statements of a script in it. Returns the error of each. */
  initialize(database: string, statements: readonly string[], seconds: number): (string | null)[] {
    this.#admin.attempt(`create database if not exists ${quoted(database)}`);
    if (statements.length === 0) return [];
    const connection = new MysqlConnection(this.#server, 'root', ownLogin(database));
    connection.run(`set timestamp = ${seconds}, rand_seed1 = 1, rand_seed2 = 1`);
    const errors = statements.map((sql) => connection.attempt(sql).error?.text ?? null);
    connection.run('commit; unlock tables');
    connection.close();
    return errors;
  }

  logIn(id: number, login: Login, seed: number): void {
    const connection = new MysqlConnection(this.#server, 'service', login);
    connection.run(`set rand_seed1 = ${seed}, rand_seed2 = ${id}`);
    this.#sessions.set(id, { id, connection, statements: [], awaited: [] });
  }

  /**
   * Returns the requests that have ended: this one unless it waits for a lock, and those that it
   * released. `seconds` is the virtual time, or null to leave the session's clock as it is.
   */
  run(id: number, given: Buffer, seconds: number | null): Completion[] {
    const { connection, statements, awaited } = this.#sessions.get(id)!;
    const request = Buffer.from(given);
    const kind = request[4]!;
    if (kind >= command.execute && kind <= command.resetStatement && request.length >= 9)
      request.writeUInt32LE(statements[request.readUInt32LE(5) - 1] ?? 0, 5);
    if (seconds !== null) {
      connection.send(query(`set timestamp = ${seconds}`));
      awaited.push(command.query);
    }
    connection.send(request);
    if (!hasResponse(kind)) return [];
    awaited.push(kind);
    return this.settle(id);
  }

  /** Makes a waiting request fail. */
  interrupt(id: number): Completion[] {
    const session = this.#sessions.get(id)!;
    this.#admin.run(`kill query ${session.connection.thread}`);
    let completion: Completion | undefined;
    settle((waitMs) => {
      completion = this.#poll(session, waitMs);
      return completion !== undefined;
    });
    return [completion!, ...this.settle()];
  }

  /** Ends sessions with their transactions and locks. Returns the requests that this released. */
  close(ids: readonly number[]): Completion[] {
    const sessions = ids.map((id) => this.#sessions.get(id)!);
    for (const { id } of sessions) this.#sessions.delete(id);
    for (const session of sessions.filter(({ awaited }) => awaited.length > 0)) {
      this.#admin.run(`kill query ${session.connection.thread}`);
      settle((waitMs) => this.#poll(session, waitMs) !== undefined);
    }
    for (const { connection } of sessions) {
      // The server would notice a closed socket only later.
      connection.send(packet(0, [command.reset]));
      connection.read(parserFor(command.reset));
      connection.close();
    }
    return this.settle();
  }

  /** Returns when each request has ended or waits for a lock. That of `first` is listed first. */
  settle(first?: number): Completion[] {
    const ended: Completion[] = [];
    const busy = (): Session[] =>
      [...this.#sessions.values()].filter(({ awaited }) => awaited.length > 0);
    let blocked = '';
    settle((waitMs) => {
      const fresh = busy().find(({ id }) => id === first) ?? busy()[0];
      const isKnown = blocked !== '' || fresh?.id === first;
      if (fresh !== undefined)
        ended.push(...[this.#poll(fresh, isKnown ? waitMs : 0) ?? []].flat());
      for (const one of busy()) ended.push(...[this.#poll(one, 0) ?? []].flat());
      if (busy().length === 0) return true;
      const waiting = waitingThreads(this.#admin);
      const [before, ids] = [
        blocked,
        busy()
          .map(({ id }) => id)
          .join(),
      ];
      blocked = busy().every(({ connection }) => waiting?.has(connection.thread)) ? ids : 'none';
      // A thread shows that it waits for a table or a name until it has woken up, so ask twice.
      return before === ids && blocked === ids;
    });
    return ended.sort((a, b) => Number(b.id === first) - Number(a.id === first) || a.id - b.id);
  }

  /** How the committed rows of a query differ from those of this watch's previous read. */
  read(watch: number, database: string, sql: string, seconds: number): RowChanges {
    const reader = getOrCreate(this.#readers, database, () => {
      const connection = new MysqlConnection(this.#server, 'service', ownLogin(database));
      connection.run(
        'set session transaction read only; set lock_wait_timeout = 1, innodb_lock_wait_timeout = 1',
      );
      return connection;
    });
    const { error, bytes, rows, columns } = reader.attempt(`set timestamp = ${seconds}; ${sql}`);
    if (error) return { error: error.text };
    const text = bytes.toString('latin1');
    const [before, after] = [
      this.#results.get(`${watch} ${database}`) ?? [],
      rows.map((row) => text.slice(...row)),
    ];
    this.#results.set(`${watch} ${database}`, after);
    const most = Math.min(before.length, after.length);
    let [head, tail] = [0, 0];
    while (head < most && before[head] === after[head]) head++;
    while (head + tail < most && before.at(-1 - tail) === after.at(-1 - tail)) tail++;
    const middleOf = (all: string[]): string[] =>
      all
        .slice(head, all.length - tail)
        .map((row) => jsonOf(textRow(Buffer.from(row, 'latin1'), columns), columns));
    return { removed: middleOf(before), added: middleOf(after) };
  }

  #poll({ id, connection, awaited, statements }: Session, waitMs: number): Completion | undefined {
    for (;;) {
      const kind = awaited[0]!;
      const response = connection.poll(parserFor(kind), waitMs);
      if (response === undefined) return undefined;
      awaited.shift();
      if (awaited.length > 0) continue;
      const { bytes, rows, columns, ...rest } = response;
      if (kind === command.prepare) statements.push(rest.error ? 0 : bytes.readUInt32LE(5));
      if (kind === command.prepare && !rest.error) bytes.writeUInt32LE(statements.length, 5);
      const valuesOf = kind === command.execute ? binaryRow : textRow;
      return {
        id,
        ...rest,
        response: bytes.toString('latin1'),
        rows: rows.map((row) =>
          Object.fromEntries(
            valuesOf(bytes.subarray(...row), columns).map((value, at) => [
              columns[at]!.name,
              value,
            ]),
          ),
        ),
      };
    }
  }
}
