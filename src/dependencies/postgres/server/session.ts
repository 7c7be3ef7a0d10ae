/** One client connection: its start-up, its queue of requests, and the state that is its own. */

import { joinBytes } from '../../../base/bytes.ts';
import type { Connection } from '../../../host/network.ts';
import type { EventOrigin } from '../../../services/effects/effects.ts';
import { type Message, SqlError, splitMessages, stringsOf, typeOf, viewOf } from '../wire.ts';

/** Messages up to one that asks for a response. */
export interface Request {
  readonly messages: readonly Message[];
  readonly origin: EventOrigin;
}

export type Settings = ReadonlyMap<string, string>;

const [cancelRequest, sslRequest, gssRequest] = [80_877_102, 80_877_103, 80_877_104];

export class Session {
  /** What `pg_backend_pid()` returns. */
  readonly id: number;
  readonly connection: Connection;
  readonly requests: Request[] = [];
  /** The Parse message of each prepared statement. */
  readonly statements = new Map<string, Message>();
  readonly channels = new Set<string>();
  /** Those of the start-up packet, which RESET returns to. Null until that has arrived. */
  defaults: Settings | null = null;
  settings: Settings = new Map();
  /** The name that the client connected with. */
  database = '';
  /** Its role and database exist, and their settings are among its defaults. */
  isLoggedIn = false;
  /** It is in `pg_sleep` or waits for an advisory lock. */
  isBlocked = false;
  /** The client has sent all that it will. */
  hasEnded = false;
  #unread: Uint8Array = new Uint8Array(0);
  #messages: Message[] = [];

  constructor(id: number, connection: Connection) {
    this.id = id;
    this.connection = connection;
  }

  send(messages: readonly Message[]): void {
    if (messages.length > 0) this.connection.write(joinBytes(messages));
  }

  /** Throws SqlError, which ends the connection. */
  receive(bytes: Uint8Array, origin: EventOrigin, onStartUp: () => void): void {
    this.#unread = this.#unread.length === 0 ? bytes : joinBytes([this.#unread, bytes]);
    while (this.defaults === null) if (!this.#startUp(onStartUp)) return;
    const { messages, rest } = splitMessages(this.#unread);
    this.#unread = rest;
    for (const message of messages) {
      const type = typeOf(message);
      // The backend would exit, and take all other sessions with it.
      if (!'QSHPBDECXdcf'.includes(type))
        throw new SqlError('08P01', `invalid frontend message type ${message[0]}`);
      if (type === 'X') this.hasEnded = true;
      else this.#messages.push(message);
      if ('QSH'.includes(type)) this.requests.push({ messages: this.#messages.splice(0), origin });
    }
  }

  /** Returns whether a whole packet was there. */
  #startUp(onStartUp: () => void): boolean {
    if (this.#unread.length < 8) return false;
    const view = viewOf(this.#unread);
    const [length, code] = [view.getInt32(0), view.getInt32(4)];
    if (length < 8 || length > 10_000)
      throw new SqlError('08P01', 'invalid length of startup packet');
    if (this.#unread.length < length) return false;
    const packet = this.#unread.subarray(0, length);
    this.#unread = this.#unread.subarray(length);
    // Simulated TLS is a plain connection, so the server can accept it.
    if (code === sslRequest || code === gssRequest)
      this.connection.write(new TextEncoder().encode(code === sslRequest ? 'S' : 'N'));
    else if (code === cancelRequest) this.hasEnded = true;
    else {
      [this.database, this.defaults] = parseStartUp(stringsOf(packet, Infinity, 8));
      this.settings = this.defaults;
      onStartUp();
    }
    return true;
  }
}

function parseStartUp(pairs: readonly string[]): [database: string, settings: Settings] {
  const given = new Map<string, string>();
  for (let at = 0; pairs[at]; at += 2) given.set(pairs[at]!.toLowerCase(), pairs[at + 1] ?? '');
  const { user, database, options = '', ...others } = Object.fromEntries(given);
  if ('replication' in others)
    throw new SqlError('0A000', 'ORDEAL_UNSUPPORTED: replication connections: poll a table');
  const settings = new Map(Object.entries(others));
  for (const [, name, value] of options.matchAll(/(?:-c\s*|--)([^\s=]+)=((?:\\.|\S)*)/g))
    settings.set(name!.toLowerCase().replaceAll('-', '_'), value!.replace(/\\(.)/g, '$1'));
  if (/^'?utf-?8'?$/i.test(settings.get('client_encoding') ?? ''))
    settings.delete('client_encoding');
  if (user && user !== 'postgres') settings.set('session_authorization', user);
  return [database || user || 'postgres', settings];
}
