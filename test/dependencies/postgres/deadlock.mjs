/** Two transfers lock their accounts in opposite order. The one that fails is reported as stored. */
import { setTimeout as sleep } from 'node:timers/promises';
import { report } from 'ordeal/process';
import pg from 'pg';

async function transfer(from, to) {
  const id = `transfer${from}`;
  const client = new pg.Client();
  await client.connect();
  report('stored', { id });
  await client.query('begin');
  await client.query('insert into t values ($1)', [id]);
  await client.query(`update accounts set balance = 0 where id = ${from}`);
  await sleep(100 * from);
  await client.query(`update accounts set balance = 1 where id = ${to}`).catch(() => {});
  await client.query('commit');
  await client.end();
}

await Promise.all([transfer(1, 2), transfer(2, 1)]);
