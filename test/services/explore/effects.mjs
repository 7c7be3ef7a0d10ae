/**
 * Counts in four places. It reports each failure, with the change that the count shows afterwards.
 */
import { appendFileSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { report } from 'ordeal/process';
import pg from 'pg';

const pool = new pg.Pool().on('connect', (client) => client.on('error', () => {}));
const cache = new Redis(process.env.REDIS_URL, {
  autoResendUnfulfilledCommands: false,
  commandTimeout: 200,
});
cache.on('error', () => {});
let posts = 0;
createServer((_, response) => response.end(String(++posts))).listen(80);
appendFileSync('/count', '');

async function insert() {
  const client = await pool.connect();
  try {
    await client.query('begin');
    await client.query('insert into t values ($1)', [1]);
    await client.query('commit');
  } finally {
    client.release(true);
  }
}

async function post() {
  const response = await fetch(`http://app/counts/${posts}`, { method: 'POST', body: 'x' });
  await response.text();
  if (!response.ok) throw new Error(response.status);
}

const places = {
  sql: [insert, async () => (await pool.query('select * from t')).rowCount],
  redis: [() => cache.incr('count'), () => cache.get('count')],
  http: [post, () => posts],
  file: [() => appendFileSync('/count', 'x', { flush: true }), () => readFileSync('/count').length],
};
for (; ; await sleep(300)) {
  for (const [place, [add, count]] of Object.entries(places)) {
    const before = await count();
    try {
      await add();
    } catch (error) {
      const name = error.code ?? error.message.split(' ')[0];
      report('failed', { text: `${place} ${name} +${(await count()) - before}` });
    }
  }
}
