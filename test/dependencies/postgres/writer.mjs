/** Runs its arguments as statements for each of 40 ids. `pool:` uses another connection. */
import { setTimeout as sleep } from 'node:timers/promises';
import { report } from 'ordeal/process';
import pg from 'pg';

const pool = new pg.Pool({ connectionTimeoutMillis: 1_000, query_timeout: 3_000 });
pool.on('error', () => {}).on('connect', (client) => client.on('error', () => {}));
for (let n = 0; n < 40; await sleep(100)) {
  let client;
  try {
    client = await pool.connect();
    for (const step of process.argv.slice(2)) {
      const sql = step.replaceAll('$n', n);
      if (sql === 'sleep') await sleep(2_000);
      else await (sql.startsWith('pool:') ? pool.query(sql.slice(5)) : client.query(sql));
    }
    report('stored', { id: n++ });
    client.release();
  } catch (error) {
    client?.release(error);
  }
}
await pool.end();
