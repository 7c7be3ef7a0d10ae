/**
 * Runs commands on the real mongod. It returns nothing that differs between runs: no times, and
 * its own ids for sessions and cursors.
 */
import { Long, UUID } from 'bson';
import type { RealServer } from '../../services/lock-step/real-server.ts';
import { settle } from '../../services/lock-step/socket.ts';
import { MongoConnection, parseResponse } from './connection.ts';
import { type Change, Oplog } from './oplog.ts';
import { reads } from './protocol.ts';
import { bytesOf, type Document, encodeRequest, errorOf, jsonOf, nameOf, without } from './wire.ts';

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
}

interface Running {
  readonly id: number;
  readonly command: Document;
  readonly connection: MongoConnection;
  response?: Document | undefined;
  /** Its write conflicts when it was first seen waiting in this step. */
  conflicts?: number | undefined;
}

const volatile = ['$clusterTime', 'operationTime', 'electionId', 'opTime', 'topologyVersion'];
const anyUuid = /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/g;
const noUuid = '00000000-0000-0000-0000-000000000000';

export class MongoDriver {
  readonly #server: RealServer;
  readonly #admin: MongoConnection;
  readonly #idle: MongoConnection[] = [];
  /** The commands that wait for a transaction, the oldest first. */
  #waiting: Running[] = [];
  /** The server's ids. A client knows a cursor by its place here, from 1. */
  readonly #cursors: Long[] = [];
  #oplog!: Oplog;

  constructor(server: RealServer) {
    this.#server = server;
    this.#admin = new MongoConnection(server);
  }

  reset(): { version: string; maxWireVersion: number } {
    const admin = this.#admin;
    if (!admin.run({ isMaster: 1 }).ismaster) this.#initiate();
    this.#killAll();
    for (const { name } of admin.run({ listDatabases: 1, nameOnly: true }).databases)
      if (!/^(admin|config|local)$/.test(name)) admin.run({ dropDatabase: 1 }, name);
    this.#oplog = new Oplog(admin);
    const { version } = admin.run({ buildInfo: 1 });
    return { version, maxWireVersion: Number(admin.run({ isMaster: 1 }).maxWireVersion) };
  }

  /** Ends the waiting commands, and then all transactions and cursors. Returns what they wrote. */
  recover(): Change[] {
    for (const { connection } of this.#waiting.toReversed()) {
      const { opid } = this.#operationOf(connection) ?? {};
      if (opid !== undefined) this.#admin.attempt({ killOp: 1, op: opid });
      connection.read(parseResponse);
      this.#idle.push(connection);
    }
    this.#waiting = [];
    this.#killAll();
    return this.#oplog.read().flatMap(({ changes }) => changes);
  }

  /**
   * Returns the commands that have ended: this one unless it waits, and those that it released.
   * `mayWait`: a transaction is open. `mayRelease`: it can end one.
   */
  run(id: number, command: Document, mayWait: boolean, mayRelease: boolean): Completion[] {
    const connection = this.#idle.pop() ?? new MongoConnection(this.#server);
    const running: Running = { id, command, connection };
    connection.send(encodeRequest(this.#withRealIds(command)));
    if (mayWait) this.#settle(running);
    else running.response = connection.read(parseResponse);
    const hasFailed = running.response !== undefined && errorOf(running.response) !== null;
    if (mayRelease || hasFailed) for (const one of this.#waiting) this.#settle(one);
    const ended = [running, ...this.#waiting].filter(({ response }) => response !== undefined);
    this.#waiting = [...this.#waiting, running].filter((one) => !ended.includes(one));
    this.#idle.push(...ended.map((one) => one.connection));
    const completions = ended.map((one) => this.#completionOf(one));
    const writers = ended
      .filter(({ command }) => mayCommit(command))
      .sort((a, b) => a.response!.operationTime?.compare(b.response!.operationTime ?? 0) ?? 0);
    for (const { time, changes } of writers.length > 0 ? this.#oplog.read() : []) {
      const writer =
        writers.find(({ response }) => response!.operationTime?.gte(time)) ?? writers.at(-1)!;
      for (const change of changes) completions[ended.indexOf(writer)]!.changes.push(change);
    }
    return completions;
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

  #withRealIds(given: Document): Document {
    const command = { ...given };
    const cursorOf = (id: unknown): unknown => this.#cursors[Number(id) - 1] ?? id;
    if (command.getMore) command.getMore = cursorOf(command.getMore);
    if (command.killCursors) command.cursors = command.cursors?.map(cursorOf);
    if (command.lsid?.id?.buffer?.length === 16) {
      // A seed repeats its session ids, and the server remembers their transaction numbers.
      const id = Buffer.from(command.lsid.id.buffer);
      id.writeUInt32BE(this.#server.uses, 0);
      command.lsid = { id: new UUID(id) };
    }
    return command;
  }

  #completionOf({ id, command, response: given }: Running): Completion {
    const response = without(given!, volatile);
    const { cursor } = response;
    if (cursor !== undefined) {
      delete cursor.atClusterTime;
      if (!cursor.id.isZero())
        cursor.id = command.getMore ?? Long.fromNumber(this.#cursors.push(cursor.id));
    }
    if (command.killCursors)
      Object.assign(response, { cursorsKilled: command.cursors, cursorsNotFound: [] });
    if (command.listCollections && cursor) {
      for (const one of cursor.firstBatch) delete one.info?.uuid;
      cursor.firstBatch.sort((a: Document, b: Document) => (a.name < b.name ? -1 : 1));
    }
    for (const one of response.databases ?? []) if (one.sizeOnDisk) one.sizeOnDisk = 0;
    if (response.databases && response.totalSize)
      Object.assign(response, { totalSize: 0, totalSizeMb: 0 });
    for (const one of [response, ...(response.writeErrors ?? [])])
      one.errmsg &&= one.errmsg.replace(anyUuid, noUuid);
    const error = errorOf(response);
    const batch = cursor?.firstBatch ?? cursor?.nextBatch;
    return {
      id,
      response: bytesOf(response).toString('latin1'),
      reply: error ?? (batch?.map(jsonOf).join('\n') || jsonOf(batch ?? response)),
      error,
      isTransient: response.errorLabels?.length > 0,
      changes: [],
    };
  }
}

function mayCommit(command: Document): boolean {
  if (command.autocommit === false) return nameOf(command) === 'commitTransaction';
  const last = command.pipeline?.at(-1) ?? {};
  return !reads.test(nameOf(command)) || '$out' in last || '$merge' in last;
}
