import { Socket } from 'node:net';
import pg from 'pg';

const log = (error) => console.error(error.message);

export const pool = new pg.Pool({
  connectionTimeoutMillis: 5_000,
  stream() {
    const socket = new Socket();
    return socket.setTimeout(5_000, () => socket.destroy());
  },
});
pool.on('error', log).on('connect', (client) => client.on('error', log));

export async function transaction(isolation, work) {
  const client = await pool.connect();
  try {
    await client.query(`begin isolation level ${isolation}`);
    await work(client);
    await client.query('commit');
    client.release();
  } catch (error) {
    client.release(true); // Closing the connection rolls back.
    throw error;
  }
}
