import { createPool } from 'mysql2/promise';
import { service } from '../settings.mjs';

const pool = createPool(process.env.DATABASE_URL);
const upsert = 'insert into payments values (?) on duplicate key update id = id';

const patterns = {
  upsert: (run) => run(upsert),
  async transaction(run) {
    await run('begin');
    const [rows] = await run('select id from payments where id = ? for update');
    if (rows.length === 0) await run('insert into payments values (?)');
    await run('commit');
  },
  async lock(run) {
    while (!(await run('select get_lock(?, 3) as isOurs'))[0][0].isOurs);
    await run(upsert);
    await run('select release_lock(?)');
  },
};

export async function write({ id }) {
  const connection = await pool.getConnection();
  try {
    await patterns[service.pattern]((sql) => connection.query({ sql, timeout: 10_000 }, [id]));
    connection.release();
  } catch (error) {
    // After a timeout, the connection still waits for its response.
    connection.destroy();
    throw error;
  }
}
