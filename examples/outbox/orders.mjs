import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import pg from 'pg';

const pool = new pg.Pool({ connectionTimeoutMillis: 5_000, query_timeout: 10_000 });
pool.on('error', console.error);
pool.on('connect', (client) => client.on('error', console.error));

async function store(body) {
  const { id, customer } = JSON.parse(body);
  const client = await pool.connect();
  try {
    await client.query('begin');
    await client.query('insert into orders values ($1, $2)', [id, customer]);
    if (process.env.BUG === '1') await client.query('commit');
    await client.query("insert into outbox values ($1, 'orders', $2, $3)", [id, customer, body]);
    await client.query('commit');
    client.release();
  } catch (error) {
    client.release(error);
    throw error;
  }
}

createServer(async (request, response) => {
  try {
    await store(await text(request));
    response.writeHead(201).end();
  } catch (error) {
    response.writeHead(503).end(error.message);
  }
}).listen(3000);
