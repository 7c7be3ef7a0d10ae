// Stores each order. With BUG=early, it responds first.
import { createServer } from 'node:http';
import pg from 'pg';

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
pool.on('error', () => {});

createServer(async (request, response) => {
  try {
    let body = '';
    for await (const chunk of request) body += chunk;
    if (process.env.BUG === 'early') {
      response.writeHead(202).end();
      await new Promise((resolve) => setTimeout(resolve, 300));
    }
    await pool.query('INSERT INTO orders VALUES ($1)', [JSON.parse(body).id]);
    response.end();
  } catch {
    if (!response.headersSent) response.writeHead(503).end();
  }
}).listen(3000);
