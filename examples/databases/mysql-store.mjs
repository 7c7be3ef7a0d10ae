import { createPool } from 'mysql2/promise';

const pool = createPool(process.env.DATABASE_URL);
const sql = 'insert into payments values (?, ?)';

export async function pay({ id, cents }) {
  try {
    await pool.execute({ sql, timeout: 10_000 }, [id, cents]);
  } catch (error) {
    // The bug: every error is taken for an order that is already paid.
    if (!process.env.BUG && error.code !== 'ER_DUP_ENTRY') throw error;
  }
}
