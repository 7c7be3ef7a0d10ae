/** Runs commands on the real mongod. It returns nothing that differs between runs. */

import type { RealServer } from '../../services/context/real-server.ts';
import { settle } from '../../services/lock-step/socket.ts';
import { bytesOf, type Document, jsonOf } from './bson.ts';
import { replyOf } from './calls.ts';
import { outputOf, partsOf, streamOptionsOf } from './commands.ts';
import { MongoConnection } from './connection.ts';
import { expiryCommands } from './expiry.ts';
import { FieldOrder } from './field-order.ts';
import { type Change, Oplog } from './oplog.ts';
import { reads } from './protocol.ts';
import { Translation } from './translation.ts';
import { encodeRequest, errorOf, nameOf, parseResponse } from './wire.ts';

export interface Completion {
  readonly id: number;
  /** The BSON of the response. Each character is one byte. */
  readonly response: string;
  /** The response for a story. */
  readonly reply: string;
  readonly error: string | null;
  /** The error has a label that tells the client to try again. */
  readonly isTransient: boolean;
  readonly changes: Change[];
  /** The virtual cluster time, as a decimal number. */
  readonly time?: string;
  /** A cursor that awaits data has none. */
  readonly awaitsData?: boolean;
  /** An upsert made the server generate an id. */
  readonly hasGeneratedId?: boolean;
}

export interface Situation {
  readonly wallMs: number;
  /** A transaction is open. */
  readonly mayWait: boolean;
  /** The command can end one. */
  readonly mayRelease: boolean;
  /** The fields that it may create in a random order. */
  readonly unordered: Parameters<FieldOrder['add']>[];
}

interface Running {
  readonly id: number;
  readonly command: Document;
  readonly connection: MongoConnection;
  response?: Document | undefined;
  /** Its write conflicts when it was first seen waiting in this step. */
  conflicts?: number | undefined;
}

export class MongoDriver {
  readonly #server: RealServer;
  readonly #admin: MongoConnection;
  readonly #idle: MongoConnection[] = [];
  /** The commands that wait for a transaction, the oldest first. */
  #waiting: Running[] = [];
  readonly #order = new FieldOrder();
  #translation!: Translation;
  #oplog!: Oplog;

  constructor(server: RealServer) {
    this.#server = server;
    this.#admin = new MongoConnection(server);
  }

  reset(startMs: number): { version: string; maxWireVersion: number } {
    const admin = this.#admin;
    if (!admin.run({ isMaster: 1 }).ismaster) this.#initiate();
    this.#killAll();
    for (const name of admin.databases()) admin.run({ dropDatabase: 1 }, name);
    this.#keepSnapshots(0);
    this.#oplog = new Oplog(admin, this.#order, startMs);
    this.#translation = new Translation(this.#oplog.time, this.#order, this.#server.uses);
    const { version } = admin.run({ buildInfo: 1 });
    return { version, maxWireVersion: Number(admin.run({ isMaster: 1 }).maxWireVersion) };
  }

  /** Ends the waiting commands, and then all transactions and cursors. Returns what they wrote. */
  recover(wallMs: number): Change[] {
    for (const { connection } of this.#waiting.toReversed()) {
      const { opid } = this.#operationOf(connection) ?? {};
      if (opid !== undefined) this.#admin.attempt({ killOp: 1, op: opid });
      connection.read(parseResponse);
      this.#idle.push(connection);
    }
    this.#waiting = [];
    this.#killAll();
    return this.#oplog.read(wallMs).flatMap(({ changes }) => changes);
  }

  /** All documents of the collections and views with these names. */
  readAll(names: readonly string[]): Change[] {
    const named = (type: string): string[] =>
      this.#admin.collections({ type, name: { $in: names } });
    return [
      ...named('view').flatMap((name) => this.#oplog.scan(name)),
      ...named('collection').flatMap((name) => this.#oplog.current(name, {})),
    ];
  }

  expiryCommands(wallMs: number): string[] {
    return expiryCommands(this.#admin, wallMs);
  }

  /** Whether a committed document matches. */
  has(namespace: string, query: Document): boolean {
    const [database, count] = partsOf(namespace);
    return Number(this.#admin.attempt({ count, query, limit: 1 }, database).n) !== 0;
  }

  /** Returns the commands that have ended: this one unless it waits, and those that it released. */
  run(
    id: number,
    command: Document,
    { wallMs, mayWait, mayRelease, unordered }: Situation,
  ): Completion[] {
    for (const one of unordered) this.#order.add(...one);
    if (command.readConcern) this.#keepSnapshots(3_600);
    if (streamOptionsOf(command) || this.#translation.cursorOf(command.getMore)?.isStream)
      this.#awaitMajority();
    const connection = this.#idle.pop() ?? new MongoConnection(this.#server);
    const running: Running = { id, command, connection };
    connection.send(encodeRequest(this.#translation.toReal(command)));
    if (mayWait) this.#settle(running);
    else running.response = connection.read(parseResponse);
    const hasFailed = running.response !== undefined && errorOf(running.response) !== null;
    if (mayRelease || hasFailed) for (const one of this.#waiting) this.#settle(one);
    const ended = [running, ...this.#waiting].filter(({ response }) => response !== undefined);
    this.#waiting = [...this.#waiting, running].filter((one) => !ended.includes(one));
    this.#idle.push(...ended.map((one) => one.connection));
    const written = ended.map((): Change[] => []);
    const writers = ended
      .filter(({ command }) => mayCommit(command))
      .sort((a, b) => a.response!.operationTime?.compare(b.response!.operationTime ?? 0) ?? 0);
    for (const { time, changes } of writers.length > 0 ? this.#oplog.read(wallMs) : []) {
      const writer =
        writers.find(({ response }) => response!.operationTime?.gte(time)) ?? writers.at(-1)!;
      for (const change of changes) written[ended.indexOf(writer)]!.push(change);
    }
    return ended.map((one, at) => this.#completionOf(one, written[at]!));
  }

  /** A change stream shows a write only once a background thread has declared it committed. */
  #awaitMajority(): void {
    const readConcern = { level: 'majority', afterClusterTime: this.#oplog.time.last.real };
    this.#admin.run({ find: 'system.version', limit: 1, readConcern });
  }

  #keepSnapshots(minSnapshotHistoryWindowInSeconds: number): void {
    this.#admin.attempt({ setParameter: 1, minSnapshotHistoryWindowInSeconds });
  }

  #initiate(): void {
    const admin = this.#admin;
    const members = [{ _id: 0, host: `${this.#server.directory}/socket` }];
    admin.run({
      replSetInitiate: { _id: 'ordeal', members, writeConcernMajorityJournalDefault: false },
    });
    settle((waitMs) => {
      admin.poll(parseResponse, waitMs);
      return admin.run({ isMaster: 1 }).ismaster === true;
    });
    admin.attempt({ setParameter: 1, indexBuildMinAvailableDiskSpaceMB: 0 });
    admin.run({ setDefaultRWConcern: 1, defaultWriteConcern: { w: 1 } });
  }

  #killAll(): void {
    this.#admin.attempt({ killAllSessions: [] });
  }

  #operationOf({ connectionId }: MongoConnection): Document | undefined {
    return this.#admin.run({ currentOp: 1, connectionId }).inprog[0];
  }

  /** Returns when the command has ended, or when the server says that it cannot go on. */
  #settle(running: Running): void {
    const { connection, command } = running;
    const session = command.lsid && jsonOf(command.lsid);
    const isQueued = this.#waiting.some(
      (one) =>
        one.id < running.id &&
        !one.response &&
        command.txnNumber &&
        jsonOf(one.command.lsid) === session,
    );
    running.conflicts = undefined;
    settle((waitMs) => {
      running.response = connection.poll(parseResponse, waitMs);
      if (running.response !== undefined || isQueued) return true;
      // An index build waits in another thread.
      if (
        this.#admin.run({ currentOp: 1, waitingForLock: true }).inprog.length > 0 &&
        !command.txnNumber
      )
        return true;
      const { writeConflicts = 0, waitingForLock } = this.#operationOf(connection) ?? {};
      running.conflicts ??= Number(writeConflicts);
      // The first further conflict may have begun before the lock was released.
      return (
        (waitingForLock && command.autocommit !== false) ||
        Number(writeConflicts) >= running.conflicts + 2
      );
    });
  }

  #completionOf({ id, command, response: given }: Running, changes: Change[]): Completion {
    const response = this.#translation.toVirtual(command, given!);
    const [{ cursor }, error] = [response, errorOf(response)];
    const batch = cursor?.firstBatch ?? cursor?.nextBatch;
    const operationTime = this.#oplog.time.last.virtual;
    const isEmpty = batch?.length === 0 && !cursor.id.isZero();
    const upserted = [
      response.lastErrorObject?.upserted,
      ...(response.upserted ?? []).map(({ _id }: Document) => _id),
    ].filter((one) => one?._bsontype === 'ObjectId');
    const sent = upserted.length > 0 ? bytesOf(command) : null;
    return {
      id,
      response: bytesOf({ ...response, operationTime }).toString('latin1'),
      reply: replyOf(response),
      error,
      isTransient: response.errorLabels?.length > 0,
      changes,
      time: operationTime.toString(),
      awaitsData: isEmpty && this.#translation.cursorOf(command.getMore)?.awaitsData === true,
      // A retried write responds with the id of its first attempt, and changes nothing.
      hasGeneratedId:
        (changes.length > 0 || command.autocommit === false) &&
        upserted.some((one) => !sent!.includes(one.id)),
    };
  }
}

function mayCommit(command: Document): boolean {
  if (command.autocommit === false) return nameOf(command) === 'commitTransaction';
  return !reads.test(nameOf(command)) || outputOf(command) !== undefined;
}
