/** The connections of one Prisma client, with the native engine's URL parameters and error codes. */
import type { ModuleContext } from '../../modules/context.ts';
import { parserOf } from './values.ts';

export interface Rows {
  readonly fields: readonly { readonly name: string; readonly dataTypeID: number }[];
  readonly rows: readonly unknown[][];
  readonly rowCount: number | null;
}

export interface Connection {
  /** Rejects with pg's error if the server sent one, and else with Prisma's. */
  query(sql: string, values?: readonly unknown[]): Promise<Rows>;
  /** Only the first call counts. */
  release(): void;
}

interface PgClient {
  query(query: object): Promise<Rows>;
  on(event: 'error', listener: () => void): void;
  release(isBroken: boolean): void;
}

interface PgPool extends Pick<PgClient, 'on'> {
  connect(): Promise<PgClient>;
  end(): Promise<void>;
}

interface Pg {
  Pool: new (options: object) => PgPool;
  Client: new (options: object) => PgClient;
  types: Parameters<typeof parserOf>[1];
}

/** Makes an error of Prisma. `isStarting` is true until the client has connected once. */
type Failure = (code: string, message: string, isStarting: boolean) => Error;

/** Times are in seconds, and 0 is no limit. */
const defaults = {
  // Twice the simulated machine's one CPU, plus one.
  connection_limit: 3,
  pool_timeout: 10,
  connect_timeout: 5,
  socket_timeout: 0,
  max_idle_connection_lifetime: 300,
  max_connection_lifetime: 0,
};

export class Pool {
  readonly #context: ModuleContext;
  readonly #readUrl: () => string;
  readonly #failure: Failure;
  readonly #reserved: Connection[] = [];
  #pool: PgPool | undefined;
  #isStarting = true;

  /** `readUrl` is called late, because a service may set the variable after it made the client. */
  constructor(context: ModuleContext, readUrl: () => string, failure: Failure) {
    this.#context = context;
    this.#readUrl = readUrl;
    this.#failure = failure;
  }

  get schema(): string {
    try {
      return this.#url().searchParams.get('schema') ?? 'public';
    } catch {
      // The first query reports the missing URL. From here, the engine would hide the message.
      return 'public';
    }
  }

  async start(): Promise<void> {
    if (this.#isStarting) (await this.connect()).release();
  }

  async connect(): Promise<Connection> {
    this.#pool ??= this.#open();
    const client = await this.#pool.connect().catch((error: Error) => {
      throw this.#connectionError(error);
    });
    this.#isStarting = false;
    let state: 'held' | 'broken' | 'released' = 'held';
    const release = (isBroken: boolean): void => {
      if (state !== 'held') return;
      state = isBroken ? 'broken' : 'released';
      client.release(isBroken);
    };
    const closed = (): Error => this.#failure('P1017', 'Server has closed the connection.', false);
    const query = async (text: string, values: readonly unknown[] = []): Promise<Rows> => {
      if (state !== 'held') throw closed();
      try {
        return await client.query({ text, values, rowMode: 'array', queryMode: 'extended' });
      } catch (error) {
        const { severity, message } = error as Error & { severity?: string };
        if (severity !== 'ERROR') release(true);
        if (severity !== undefined) throw error;
        if (message !== 'Query read timeout') throw closed();
        throw this.#failure('P1008', 'Socket timeout: the database did not respond.', false);
      }
    };
    return { query, release: () => release(false) };
  }

  /** Waits at most `maxWaitMs` for a connection, and holds it for the transaction of `begin`. */
  async reserving<T>(maxWaitMs: number, begin: () => Promise<T>): Promise<T> {
    const { setTimeout, clearTimeout } = this.#context.module('timers') as typeof globalThis;
    const connecting = this.connect();
    const connection = await new Promise<Connection>((resolve, reject) => {
      const timer = setTimeout(() => {
        const message = 'Transaction API error: Unable to start a transaction in the given time.';
        reject(this.#failure('P2028', message, false));
        connecting.then(({ release }) => release()).catch(() => {});
      }, maxWaitMs);
      void connecting.then(resolve, reject).finally(() => clearTimeout(timer));
    });
    this.#reserved.push(connection);
    return begin().finally(() => {
      const at = this.#reserved.indexOf(connection);
      if (at >= 0) this.#reserved.splice(at, 1)[0]!.release();
    });
  }

  async forTransaction(): Promise<Connection> {
    return this.#reserved.shift() ?? this.connect();
  }

  /** The next query opens a new pool. */
  close(): void {
    void this.#pool?.end();
    this.#pool = undefined;
    this.#isStarting = true;
  }

  #url(): URL {
    try {
      return new URL(this.#readUrl());
    } catch (error) {
      throw this.#failure('P1012', `The datasource has no URL: ${(error as Error).message}`, true);
    }
  }

  #setting(name: keyof typeof defaults): number {
    const text = this.#url().searchParams.get(name) ?? String(defaults[name]);
    if (/^\d+$/.test(text)) return Number(text);
    throw this.#failure('P1013', `The database string is invalid: ${name}=${text}.`, true);
  }

  #open(): PgPool {
    const pg = this.#context.own('pg') as Pg;
    const url = this.#url();
    const parameters = new URLSearchParams(url.search);
    url.search = '';
    const searchPath = parameters.has('schema') ? `-c search_path="${this.schema}"` : '';
    const options = {
      connectionString: url.href,
      ssl: false,
      application_name: parameters.get('application_name'),
      options: `${parameters.get('options') ?? ''} ${searchPath}`.trim(),
      connectionTimeoutMillis: this.#setting('connect_timeout') * 1000,
      query_timeout: this.#setting('socket_timeout') * 1000,
      types: { getTypeParser: (oid: number) => parserOf(oid, pg.types) },
    };
    const pool = new pg.Pool({
      max: this.#setting('connection_limit'),
      connectionTimeoutMillis: this.#setting('pool_timeout') * 1000,
      idleTimeoutMillis: this.#setting('max_idle_connection_lifetime') * 1000,
      maxLifetimeSeconds: this.#setting('max_connection_lifetime'),
      allowExitOnIdle: true,
      Client: class extends pg.Client {
        constructor() {
          super(options);
          // A lost connection fails its queries, not the process.
          this.on('error', () => {});
        }
      },
    });
    pool.on('error', () => {});
    return pool;
  }

  #connectionError(error: Error): Error {
    if ('severity' in error) return error;
    if (!/^(timeout exceeded|Connection terminated due to)/.test(error.message)) {
      const message = `Can't reach database server at \`${this.#url().host}\``;
      return this.#failure('P1001', message, this.#isStarting);
    }
    const limits = `timeout: ${this.#setting('pool_timeout')}, connection limit: ${this.#setting('connection_limit')}`;
    const message = `Timed out fetching a new connection from the connection pool. (Current connection pool ${limits})`;
    return this.#failure('P2024', message, this.#isStarting);
  }
}
