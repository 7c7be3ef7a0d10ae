/** Stores each request in PostgreSQL and Redis, and posts it to each URL of TARGETS. */
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import Redis from 'ioredis';
import pg from 'pg';

const { PORT, HOST, TARGETS, REDIS_URL, PGHOST, TWICE } = process.env;
const [pool, redis] = [PGHOST && new pg.Pool(), REDIS_URL && new Redis(REDIS_URL)];
// As libpq and JDBC do by default, it asks for TLS first.
if (pool)
  await new pg.Client({ ssl: true }).connect().then(
    () => {},
    ({ message }) => console.log(message),
  );
createServer(async (request, response) => {
  const body = await text(request);
  const { id } = JSON.parse(body);
  await pool?.query('insert into t values ($1)', [id]);
  await redis?.set(id, 1);
  for (const url of (id === TWICE ? `${TARGETS} ${TARGETS}` : TARGETS).split(' '))
    await (await fetch(url, { method: 'POST', body })).text();
  response.end();
}).listen(PORT, HOST);
