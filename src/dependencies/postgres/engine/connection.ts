/** A connection of Ordeal itself. It is synchronous, and no backend of a service runs meanwhile. */
import { joinBytes } from '../../../base/bytes.ts';
import { EngineLimit } from '../pglite/errors.ts';
import { type Process, signal } from '../pglite/kernel.ts';
import { type Engine, settle } from '../pglite/postmaster.ts';
import type { Client } from '../pglite/sockets.ts';
import {
  errorOf,
  type Message,
  query,
  rowsOf,
  SqlError,
  splitMessages,
  startUpPacket,
  typeOf,
} from '../wire.ts';

export interface Login {
  /** Those of the start-up packet. */
  readonly parameters: Readonly<Record<string, string>>;
  readonly alias: number;
}

interface Options extends Login {
  readonly skipsLocks?: boolean;
  /** Advances the clock for a statement that waits. Unless it returns true, that is cancelled. */
  passTime?(): boolean;
}

export type Rows = (string | null)[][];

export const stackDepthExceeded = '54001';

/** A start-up packet overrides what `ALTER ROLE` and `ALTER DATABASE` have set. */
export const plainSettings = {
  user: 'postgres',
  search_path: 'public',
  default_transaction_isolation: 'read committed',
  default_transaction_read_only: 'off',
  statement_timeout: '0',
  transaction_timeout: '0',
  idle_session_timeout: '0',
  client_min_messages: 'error',
  log_min_messages: 'fatal',
};

export class OwnConnection implements Client {
  readonly input: Uint8Array[] = [];
  readonly alias: number;
  readonly skipsLocks: boolean;
  hasEnded = false;
  backend?: Process;
  isInTransaction = false;
  readonly #engine: Engine;
  readonly #options: Options;
  readonly #output: Uint8Array[] = [];

  constructor(engine: Engine, options: Options) {
    this.#engine = engine;
    this.#options = options;
    this.alias = options.alias;
    this.skipsLocks = options.skipsLocks ?? false;
  }

  /** Returns the rows as text. Throws SqlError or EngineLimit. */
  query(sql: string, ...copyData: Message[]): Rows {
    return rowsOf(this.request(query(sql), ...copyData));
  }

  /** Connects first, also again after a service has terminated the backend. */
  request(...messages: Message[]): Message[] {
    if (this.backend?.signals.has(signal.TERM)) this.#run();
    if (this.backend === undefined) {
      this.#engine.sockets.backlog.push(this);
      this.#exchange([startUpPacket(this.#options.parameters)]);
    }
    return this.#exchange(messages);
  }

  close(): void {
    this.hasEnded = true;
    this.#run();
  }

  onOutput(bytes: Uint8Array): void {
    this.#output.push(bytes);
  }

  onClose(): void {
    delete this.backend;
    this.input.length = 0;
    this.isInTransaction = false;
  }

  #run(): void {
    settle(this.#engine, (one) => (this.#engine.sockets.byProcess.get(one) ?? this) === this);
  }

  #exchange(sent: readonly Message[]): Message[] {
    this.#output.length = 0;
    this.input.push(...sent);
    const isWaiting = (): boolean => this.backend?.wait?.on === 'other';
    do this.#run();
    while (isWaiting() && this.#options.passTime?.());
    for (const number of [signal.INT, signal.TERM]) {
      if (!isWaiting()) break;
      this.backend!.signals.add(number);
      this.#run();
    }
    const { messages } = splitMessages(joinBytes(this.#output.splice(0)));
    const ready = messages.findLast((one) => typeOf(one) === 'Z');
    this.isInTransaction = ready !== undefined && String.fromCharCode(ready[5]!) !== 'I';
    const error = errorOf(messages);
    if (error?.code === stackDepthExceeded) throw new EngineLimit('ORDEAL_POSTGRES_STACK');
    if (error !== null || !ready)
      throw error ?? new SqlError('08006', 'the server did not respond');
    return messages;
  }
}
