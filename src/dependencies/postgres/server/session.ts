/** One connection of a service, between the simulated network and its backend. */
import { joinBytes } from '../../../base/bytes.ts';
import { getOrCreate } from '../../../base/collections.ts';
import type { Micros } from '../../../base/ids.ts';
import type { Connection } from '../../../host/network.ts';
import type { RandomStream } from '../../../host/random.ts';
import type { EventOrigin } from '../../../services/observed/effects.ts';
import type { SqlEvent } from '../../sql/events.ts';
import type { ChangedPages } from '../checks/tables.ts';
import type { Login } from '../engine/connection.ts';
import { type Process, signal } from '../pglite/kernel.ts';
import type { Client } from '../pglite/sockets.ts';
import {
  errorResponse,
  SqlError,
  splitMessages,
  startUpPacket,
  stringsOf,
  viewOf,
} from '../wire.ts';
import { type LogContext, StatementLog } from './statement-log.ts';

export interface SessionRole extends LogContext {
  readonly random: RandomStream;
  /** Throws SqlError. */
  logIn(user: string, database: string): Login;
  commitDelayUs(client: string): Micros;
  isReal(client: string): boolean;
}

const [cancelRequest, sslRequest, gssRequest] = [80_877_102, 80_877_103, 80_877_104];
/** A function or a trigger can run many statements. After the first few, only some take time. */
const [timedStatements, timedEvery] = [8, 256];

export class Session implements Client {
  readonly connection: Connection;
  readonly machine: string;
  readonly log: StatementLog;
  readonly input: Uint8Array[] = [];
  /** Events whose response has not been sent. */
  readonly unacknowledged: SqlEvent[] = [];
  /** What its commits have changed since the checks last ran. */
  readonly committed: ChangedPages[] = [];
  /** The name that the client connected with. Null until its start-up packet has been read. */
  database: string | null = null;
  alias = 0;
  backend?: Process;
  hasEnded = false;
  /** Its backend has exited, or it will never have one. */
  isOver = false;
  readonly #role: SessionRole;
  readonly #output: Uint8Array[] = [];
  /** Incomplete messages from the client and from the backend. */
  #unread: Uint8Array = new Uint8Array(0);
  #unlogged: Uint8Array = new Uint8Array(0);
  #changed: ChangedPages = new Map();
  #statements = 0;

  constructor(connection: Connection, role: SessionRole) {
    this.connection = connection;
    this.machine = connection.peer.split(':')[0]!;
    this.log = new StatementLog(role);
    this.#role = role;
  }

  /** Returns true when the connection is ready for the postmaster, which happens once. */
  receive(bytes: Uint8Array, origin: EventOrigin): boolean {
    if (this.hasEnded) return false;
    const isNew = this.database === null;
    this.#unread = append(this.#unread, bytes);
    this.#statements = 0;
    try {
      while (this.database === null) if (!this.#startUp()) return false;
      const { messages, rest } = splitMessages(this.#unread);
      this.#unread = rest;
      for (const message of messages) {
        this.log.request(this.log.decoder.send(message), origin);
        this.input.push(message);
      }
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      this.connection.write(errorResponse('FATAL', error));
      this.end();
    }
    return isNew && this.database !== null;
  }

  /** The backend notices when it next reads, as with a real socket. */
  end(): void {
    this.hasEnded = true;
    this.isOver ||= this.database === null;
  }

  reset(): void {
    this.connection.reset();
    this.input.length = 0;
    this.end();
  }

  terminate(): void {
    if (this.backend === undefined) this.reset();
    else this.backend.signals.add(signal.TERM);
  }

  /** Sends what the backend has written. Call it when the disk has synced. */
  respond(): void {
    if (this.#output.length === 0) return;
    this.connection.write(joinBytes(this.#output.splice(0)));
    for (const event of this.unacknowledged.splice(0)) event.isAcknowledged = !this.hasEnded;
  }

  onOutput(bytes: Uint8Array): void {
    this.#output.push(bytes);
    const { messages, rest } = splitMessages(append(this.#unlogged, bytes), Infinity);
    this.#unlogged = rest;
    for (const message of messages) this.log.response(message, this.log.decoder.receive(message));
  }

  onClose(): void {
    this.isOver = true;
  }

  durationUs(of: 'statement' | 'commit'): Micros {
    const { random, commitDelayUs } = this.#role;
    const count = this.#statements++;
    if (of === 'statement' && count >= timedStatements && count % timedEvery !== 0) return 0;
    const us = 20 + random.int(random.int(20) === 0 ? 2_000 : 200);
    return of === 'commit' ? us + commitDelayUs(this.machine) : us;
  }

  onPageChange(file: number, page: number): void {
    getOrCreate(this.#changed, file, () => new Set()).add(page);
  }

  onTransactionEnd(isCommitted: boolean, xid: number): void {
    if (isCommitted) this.committed.push(this.#changed);
    this.#changed = new Map();
    this.log.ended(isCommitted, xid);
  }

  /** Returns whether a whole packet was there. */
  #startUp(): boolean {
    if (this.#unread.length < 8) return false;
    const view = viewOf(this.#unread);
    const [length, code] = [view.getInt32(0), view.getInt32(4)];
    if (length < 8 || length > 10_000)
      throw new SqlError('08P01', 'invalid length of startup packet');
    if (this.#unread.length < length) return false;
    const packet = this.#unread.subarray(0, length);
    this.#unread = this.#unread.subarray(length);
    // Simulated TLS is a plain connection, so the server can accept it from a simulated client.
    const acceptsTls = code === sslRequest && !this.#role.isReal(this.machine);
    if (code === sslRequest || code === gssRequest)
      this.connection.write(new TextEncoder().encode(acceptsTls ? 'S' : 'N'));
    else if (code === cancelRequest) {
      this.database = '';
      this.input.push(packet);
    } else this.#logIn(stringsOf(packet, Infinity, 8), code);
    return true;
  }

  #logIn(pairs: readonly string[], version: number): void {
    const given: Record<string, string> = {};
    for (let at = 0; pairs[at]; at += 2) given[pairs[at]!] = pairs[at + 1] ?? '';
    if (version >> 16 !== 3) throw new SqlError('0A000', 'unsupported frontend protocol');
    if ('replication' in given)
      throw new SqlError('0A000', 'ORDEAL_UNSUPPORTED: replication connections: poll a table');
    const user = given.user || 'postgres';
    const { parameters, alias } = this.#role.logIn(user, given.database || user);
    const options = `${parameters.options ?? ''} ${given.options ?? ''}`;
    this.database = given.database || user;
    this.alias = alias;
    this.input.push(startUpPacket({ ...given, ...parameters, options }, version));
  }
}

const append = (start: Uint8Array, more: Uint8Array): Uint8Array =>
  start.length === 0 ? more : joinBytes([start, more]);
