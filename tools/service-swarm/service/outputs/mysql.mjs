import { createPool } from 'mysql2/promise';

const pool = createPool(process.env.DATABASE_URL);
const sql = 'insert into payments values (?) on duplicate key update id = id';

export async function write({ id }) {
  const connection = await pool.getConnection();
  try {
    await connection.query({ sql, timeout: 10_000 }, [id]);
    connection.release();
  } catch (error) {
    // After a timeout, the connection still waits for its response.
    connection.destroy();
    throw error;
  }
}
