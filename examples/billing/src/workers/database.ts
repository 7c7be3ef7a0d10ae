import { Socket } from 'node:net';
import pg from 'pg';

export interface Queryable {
  query<Row>(text: string, values?: unknown[]): Promise<{ rows: Row[]; rowCount: number | null }>;
}

const log = (error: Error): void => console.error(error.message);

const pool = new pg.Pool({
  connectionString: process.env.DATABASE_URL,
  connectionTimeoutMillis: 5_000,
  // Unlike `query_timeout`, this never leaves a connection in the middle of a transaction.
  stream(): Socket {
    const socket = new Socket();
    return socket.setTimeout(5_000, () => socket.destroy());
  },
});
pool.on('error', log);
pool.on('connect', (client: NodeJS.EventEmitter) => client.on('error', log));

export const db: Queryable = pool;

export async function transaction(work: (client: Queryable) => Promise<void>): Promise<void> {
  const client = await pool.connect();
  try {
    await client.query('begin');
    await work(client);
    await client.query('commit');
    client.release();
  } catch (error) {
    client.release(true); // Closing the connection rolls back.
    throw error;
  }
}
