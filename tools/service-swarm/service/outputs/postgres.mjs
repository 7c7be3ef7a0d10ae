import pg from 'pg';
import { log } from '../settings.mjs';

const pool = new pg.Pool({
  connectionString: process.env.DATABASE_URL,
  connectionTimeoutMillis: 5_000,
  query_timeout: 10_000,
}).on('error', log);

export const write = ({ id }) =>
  pool.query('insert into payments values ($1) on conflict do nothing', [id]);
