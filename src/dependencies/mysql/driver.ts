/** Runs the requests of services on the real server. Its results are the same in each run. */

import type { RealServer } from '../../services/context/real-server.ts';
import { settle } from '../../services/lock-step/socket.ts';
import { CommittedRows } from './committed-rows.ts';
import { MysqlConnection, ownLogin } from './connection.ts';
import { hasSnapshot, type WaitKind, waitingThreads } from './locks.ts';
import { hasResponse } from './protocol.ts';
import { parserFor, type Response } from './response.ts';
import { SetUp } from './set-up.ts';
import { mayOutliveTrial } from './text.ts';
import {
  defaultTimeouts,
  endlessS,
  namesTimeout,
  scale,
  type Timeouts,
  timeoutVariables,
} from './timeouts.ts';
import { binaryRow, textRow } from './values.ts';
import { command, type Login, packet, preparedIn, query } from './wire.ts';

export interface Completion extends Pick<Response, 'error' | 'isInTransaction' | 'affected'> {
  readonly id: number;
  /** Each character is one byte. */
  readonly response: string;
  /** By column name. */
  readonly rows: Record<string, string | null>[];
  /** Its transaction reads from a snapshot. */
  readonly hasSnapshot?: boolean;
  /** Set if the request may have changed them. */
  readonly timeouts?: Timeouts | undefined;
}

interface Session {
  readonly id: number;
  readonly connection: MysqlConnection;
  /** The server's ids. A client knows a statement by its place here, from 1. */
  readonly statements: number[];
  /** The command of each response that has not been read. Only the last is the client's. */
  readonly awaited: number[];
  /** Resetting the connection undoes this statement. */
  readonly setUp: string;
  timeouts: Timeouts;
  /** The real session has the service's timeouts, and no endless ones. */
  hasOwnTimeouts?: boolean;
  isScaled?: boolean;
  hasSnapshot?: boolean;
}

export interface RunOptions {
  /** The virtual time, or null to leave the session's clock as it is. */
  readonly seconds: number | null;
  readonly text: string;
  /** The value of `scale`, if the statement has it. */
  readonly factor: number | undefined;
}

const assignments = (values: Timeouts): string =>
  Object.entries(values)
    .map(([name, value]) => `${name} = ${value}`)
    .join();

export class MysqlDriver {
  readonly #server: RealServer;
  readonly #admin: MysqlConnection;
  readonly #sessions = new Map<number, Session>();
  readonly setUp: SetUp;
  readonly rows: CommittedRows;

  constructor(server: RealServer) {
    this.#server = server;
    this.#admin = new MysqlConnection(server, 'root', ownLogin());
    this.setUp = new SetUp(server, this.#admin);
    this.rows = new CommittedRows(server);
  }

  logIn(id: number, login: Login, seed: number): void {
    const connection = new MysqlConnection(this.#server, 'service', login);
    const setUp = `set rand_seed1 = ${seed}, rand_seed2 = ${id}, innodb_lock_wait_timeout = ${endlessS}`;
    connection.run(setUp);
    this.#sessions.set(id, {
      id,
      connection,
      setUp,
      statements: [],
      awaited: [],
      timeouts: defaultTimeouts,
    });
  }

  /** The session whose `CONNECTION_ID()` is `thread`. */
  idOf(thread: number): number | undefined {
    return [...this.#sessions.values()].find((one) => one.connection.thread === thread)?.id;
  }

  waitOf(id: number): WaitKind | undefined {
    return waitingThreads(this.#admin)?.get(this.#sessions.get(id)!.connection.thread);
  }

  /** Lets real time pass for a waiting request. */
  waitFor(id: number, ms: number): Completion[] {
    return [this.#poll(this.#sessions.get(id)!, ms) ?? [], this.settle()].flat();
  }

  /** Returns the requests that have ended: this one unless it waits, and those that it released. */
  run(id: number, given: Buffer, { seconds, text, factor }: RunOptions): Completion[] {
    const session = this.#sessions.get(id)!;
    const { connection, statements, awaited } = session;
    const request = Buffer.from(given);
    const kind = request[4]!;
    if (kind >= command.execute && kind <= command.resetStatement && request.length >= 9)
      request.writeUInt32LE(preparedIn(request, statements) ?? 0, 5);
    if (mayOutliveTrial(text)) this.#server.discard?.();
    session.hasOwnTimeouts = namesTimeout(text);
    session.isScaled = factor !== undefined;
    const variables = assignments({
      ...(seconds !== null && { timestamp: seconds }),
      ...(factor !== undefined && { [scale]: factor }),
      ...(session.hasOwnTimeouts && session.timeouts),
    });
    if (variables !== '') {
      connection.send(query(`set ${variables}`));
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
      const isBlocked = ({ connection: { thread }, isScaled }: Session): unknown =>
        waiting?.get(thread) === 'sleep' ? isScaled : waiting?.has(thread);
      blocked = busy().every(isBlocked) ? ids : 'none';
      // A thread shows that it waits for a table or a name until it has woken up, so ask twice.
      return before === ids && blocked === ids;
    });
    return ended.sort((a, b) => Number(b.id === first) - Number(a.id === first) || a.id - b.id);
  }

  /** Reads the timeouts that a request may have set, and makes them endless again. */
  #timeoutsAfter(session: Session, kind: number): Timeouts | undefined {
    const { connection } = session;
    if (kind === command.reset) {
      connection.run(session.setUp);
      session.timeouts = defaultTimeouts;
    } else if (session.hasOwnTimeouts) {
      const names = timeoutVariables(connection.version);
      const [row] = connection.run(`select @@${names.join(', @@')} limit 1`);
      session.timeouts = Object.fromEntries(names.map((name, at) => [name, Number(row![at])]));
      const endless = names.map((name) => [name, session.timeouts[name] && endlessS]);
      connection.run(`set ${assignments(Object.fromEntries(endless))}`);
    } else return undefined;
    return session.timeouts;
  }

  #poll(session: Session, waitMs: number): Completion | undefined {
    const { id, connection, awaited, statements } = session;
    for (;;) {
      const kind = awaited[0]!;
      const response = connection.poll(parserFor(kind), waitMs);
      if (response === undefined) return undefined;
      awaited.shift();
      if (awaited.length > 0) continue;
      const { bytes, rows, columns, ...rest } = response;
      if (kind === command.prepare) statements.push(rest.error ? 0 : bytes.readUInt32LE(5));
      if (kind === command.prepare && !rest.error) bytes.writeUInt32LE(statements.length, 5);
      if (!rest.isInTransaction) session.hasSnapshot = false;
      else if (columns.length > 0)
        session.hasSnapshot ||= hasSnapshot(this.#admin, connection.thread);
      const valuesOf = kind === command.execute ? binaryRow : textRow;
      return {
        id,
        ...rest,
        ...(session.hasSnapshot && { hasSnapshot: true }),
        timeouts: this.#timeoutsAfter(session, kind),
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
